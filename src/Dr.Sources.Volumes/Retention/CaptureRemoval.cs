using Dr.Leases;
using Dr.Modules.Sources;
using Dr.Sources.Volumes.Format;
using Dr.Stores;

namespace Dr.Sources.Volumes.Retention;

/// <summary>Deletes captures, up to the first that the store has locked.</summary>
internal sealed class CaptureRemoval(SourceStorage storage)
{
    /// <param name="expired">Oldest first, which is the order in which their locks end.</param>
    public async Task RemoveAsync(List<CaptureEntry> expired, Lease lease, CancellationToken cancellationToken)
    {
        foreach (var keys in expired.Select(entry => entry.KeyIn(storage.Layout)).Chunk(IBatchDeletion.MaxKeys))
        {
            await lease.RefuseLostAsync(cancellationToken);
            var hasLocked = await IsLockedAsync(keys[^1], cancellationToken);
            if (
                !hasLocked
                && storage.Store is IBatchDeletion batches
                && await batches.TryDeleteAsync(keys, cancellationToken)
            )
            {
                continue;
            }

            foreach (var key in keys)
            {
                if (hasLocked && await IsLockedAsync(key, cancellationToken))
                {
                    return;
                }

                await storage.Store.DeleteAsync(key, cancellationToken);
            }
        }
    }

    private async Task<bool> IsLockedAsync(ObjectKey key, CancellationToken cancellationToken) =>
        storage.Store is IGuardedObjects guarded
        && (await guarded.FindGuardAsync(key, cancellationToken)).LockedUntil > storage.Clock.GetUtcNow();
}
