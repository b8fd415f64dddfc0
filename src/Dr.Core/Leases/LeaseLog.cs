using Dr.Errors;
using Dr.Json;
using Dr.Stores;

namespace Dr.Leases;

/// <summary>
/// The lease of a cluster as the store has it: numbered documents, of which the newest counts. Creating the next number takes, renews or
/// releases it, and create-only puts let one writer win.
/// </summary>
public sealed class LeaseLog(IObjectStore store, StoreLayout layout, ILeaseHolders holders, TimeProvider clock)
{
    public LeaseReader Reader { get; } = new(store, layout, holders, clock);

    public ClusterName Cluster => layout.Cluster;

    /// <returns>False if another run has already written that number.</returns>
    public async Task<bool> TryCreateAsync(long number, LeaseDocument document, CancellationToken cancellationToken)
    {
        try
        {
            await store.PutAsync(layout.Lease(number), new MemoryStream(DrJson.ToBytes(document)), cancellationToken);
            return true;
        }
        catch (StoreException exception) when (exception.Kind == StoreErrorKind.AlreadyExists)
        {
            return false;
        }
    }

    public async Task RemoveBeforeAsync(long number)
    {
        var kept = layout.Lease(number).ToString();
        var entries = await store.ListAsync(layout.LeasesPrefix, CancellationToken.None).ToListAsync();
        foreach (var entry in entries.Where(entry => string.CompareOrdinal(entry.Key.ToString(), kept) < 0))
        {
            await store.DeleteAsync(entry.Key, CancellationToken.None);
        }
    }

    public LeaseHeldException Held(LeaseDocument held) =>
        new(
            $"another run holds the lock on cluster {Cluster}: {held.Purpose}, process {held.Holder.ProcessId} on "
                + $"{held.Holder.Host}, since {held.AcquiredAt:u}",
            $"wait for it to finish; if it has crashed, its lease expires at {held.ExpiresAt:u}"
        );
}
