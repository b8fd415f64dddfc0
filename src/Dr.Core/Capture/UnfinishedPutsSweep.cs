using Dr.Errors;
using Dr.Findings;
using Dr.Stores;

namespace Dr.Capture;

/// <summary>Removes the unfinished uploads of killed runs. A failure is only a notice and never fails the backup.</summary>
public sealed class UnfinishedPutsSweep(IObjectStore store, string prefix)
{
    // Longer than any upload plus clock skew. The lease already serializes the runs of this cluster.
    private static readonly TimeSpan s_stale = TimeSpan.FromHours(24);

    /// <summary>MUST be called under the cluster's lease.</summary>
    public async Task<IReadOnlyList<Finding>> RunAsync(CancellationToken cancellationToken)
    {
        if (store is not IUnfinishedPuts unfinished)
        {
            return [];
        }

        try
        {
            await unfinished.SweepUnfinishedPutsAsync(prefix, s_stale, cancellationToken);
            return [];
        }
        catch (StoreException exception)
        {
            return [Unswept(exception)];
        }
    }

    private Finding Unswept(DrException exception) =>
        new(
            Severity.Notice,
            Codes.Store.UnfinishedPuts,
            store.Description,
            $"cannot remove unfinished uploads that killed runs may have left: {exception.Message}",
            "allow this role to list and abort unfinished uploads, or add a lifecycle rule to the bucket"
        );
}
