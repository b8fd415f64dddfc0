using Dr.Leases;
using Dr.Sources.Volumes.Gateway;
using Dr.Sources.Volumes.Restic;
using Dr.Stores;

namespace Dr.Sources.Volumes.Retention;

/// <summary>Removes files of a repository under its lease. What Object Lock protects is left for a later prune.</summary>
internal sealed class GuardedRemoval(IObjectStore store, LocalRestic restic, Lease lease, TimeProvider clock)
{
    private readonly HashSet<ResticFile> _lockedIndexes = [];
    private readonly List<ResticFile> _packLists = [];
    private readonly Lock _lock = new();
    private Task<HashSet<string>>? _listedPacks;

    /// <summary>Call it before restic prunes.</summary>
    /// <returns>Whether there are any.</returns>
    public async Task<bool> FindLockedIndexesAsync(ResticListing indexes, CancellationToken cancellationToken)
    {
        _packLists.AddRange(indexes.Of(ResticFile.Packs));
        foreach (var index in indexes.Of(ResticFile.Index))
        {
            if (await IsLockedAsync(index, cancellationToken))
            {
                _lockedIndexes.Add(index);
            }
        }

        return _lockedIndexes.Count > 0;
    }

    /// <exception cref="Errors.LeaseHeldException">The lease is lost, so a backup may be running.</exception>
    public async Task RemoveAsync(ResticFile file, CancellationToken cancellationToken)
    {
        // An index that stays must keep its packs, or a later backup would refer to data that is gone.
        var stays = file.Type switch
        {
            ResticFile.Index => _lockedIndexes.Contains(file),
            ResticFile.Data => await IsLockedAsync(file, cancellationToken)
                || (await ListedPacksAsync(cancellationToken)).Contains(file.Id),
            _ => await IsLockedAsync(file, cancellationToken),
        };
        if (!stays)
        {
            await lease.RefuseLostAsync(cancellationToken);
            // A list without its index would count as a loss.
            foreach (var list in _packLists.Where(list => PackList.IndexOf(list) == file))
            {
                await store.DeleteAsync(restic.Files.KeyOf(list), cancellationToken);
            }
            await store.DeleteAsync(restic.Files.KeyOf(file), cancellationToken);
        }
    }

    /// <summary>Removes the files that a prune has given up, as far as their locks have ended, and then their markers.</summary>
    public async Task RemoveUnusedAsync(CancellationToken cancellationToken)
    {
        var unused = (await restic.Files.ListFolderAsync(ResticFile.Index, cancellationToken)).Unused;
        foreach (var type in new[] { ResticFile.Index, ResticFile.Data })
        {
            foreach (
                var file in (await restic.Files.ListAsync(type, cancellationToken)).Keys.Where(file =>
                    unused.Contains(file.Id)
                )
            )
            {
                await RemoveAsync(file, cancellationToken);
            }
        }

        foreach (
            var marker in unused
                .Except((await restic.Files.ListAsync(null, cancellationToken)).Keys.Select(file => file.Id))
                .Select(restic.Files.UnusedMarkerOf)
        )
        {
            if (!await IsLockedAsync(marker, cancellationToken))
            {
                await store.DeleteAsync(marker, cancellationToken);
            }
        }
    }

    /// <summary>Takes the place of a deletion. Backups no longer use the file, and no longer extend its lock.</summary>
    public async Task MarkUnusedAsync(ResticFile file, CancellationToken cancellationToken)
    {
        await lease.RefuseLostAsync(cancellationToken);
        try
        {
            await store.PutAsync(restic.Files.UnusedMarkerOf(file.Id), Stream.Null, cancellationToken);
        }
        catch (StoreException exception) when (exception.Kind == StoreErrorKind.AlreadyExists)
        {
            // restic repeats a request whose response was lost.
        }
    }

    private Task<bool> IsLockedAsync(ResticFile file, CancellationToken cancellationToken) =>
        IsLockedAsync(restic.Files.KeyOf(file), cancellationToken);

    private async Task<bool> IsLockedAsync(ObjectKey key, CancellationToken cancellationToken) =>
        store is IGuardedObjects guarded
        && (await guarded.FindGuardAsync(key, cancellationToken)).LockedUntil > clock.GetUtcNow();

    private Task<HashSet<string>> ListedPacksAsync(CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            return _listedPacks ??= ReadListedPacksAsync(cancellationToken);
        }
    }

    private async Task<HashSet<string>> ReadListedPacksAsync(CancellationToken cancellationToken)
    {
        var packs = new HashSet<string>(StringComparer.Ordinal);
        foreach (var index in _lockedIndexes)
        {
            packs.UnionWith((await new PackListing(restic, store).ReadIndexAsync(index, cancellationToken)).Keys);
        }

        return packs;
    }
}
