using Dr.Application.Recovery;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Modules.Topology;

namespace Dr.Restore.Commands;

/// <summary>Reads what the store has of an etcd cluster, for a comparison with a snapshot file.</summary>
internal static class StoreRevisions
{
    // The cluster is down meanwhile, and the store may have been lost with it.
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(30);

    /// <summary>Does not fail, because a restore from a snapshot needs neither the store nor dr.yaml.</summary>
    public static async Task<StoredRevisions> FindAsync(
        Invocation invocation,
        string cluster,
        CancellationToken cancellationToken
    )
    {
        using var timeout = new CancellationTokenSource(s_timeout, invocation.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var points = Points.Of(invocation, cluster);
            return await StoredEtcd.ReadAsync(points, either.Token).WaitAsync(either.Token);
        }
        catch (DrException exception) when (!either.IsCancellationRequested)
        {
            return new StoredRevisions([], exception.Message);
        }
        catch (Exception exception)
            when (exception is DrException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            return new StoredRevisions([], $"the store did not respond within {s_timeout.TotalSeconds:0} s");
        }
    }
}
