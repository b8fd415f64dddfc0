using Dr.Leases;
using Dr.Modules.Sources;
using Dr.Sources.Volumes.Gateway;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Retention;

/// <summary>Forgets snapshots of one repository, and removes the data that only they used.</summary>
/// <param name="lease">That of the repository.</param>
internal sealed class RepositoryPrune(VolumeTools tools, SourceStorage storage, LocalRestic all, Lease lease)
{
    private readonly GuardedRemoval _removal = new(storage.Store, all, lease, tools.Clock);

    /// <returns>False if locks may have kept unused data, which a later prune must remove.</returns>
    public async Task<bool> RunAsync(IEnumerable<ResticFile> snapshots, CancellationToken cancellationToken)
    {
        foreach (var snapshot in snapshots)
        {
            await _removal.RemoveAsync(snapshot, cancellationToken);
        }

        var indexes = await all.Files.ListFolderAsync(ResticFile.Index, cancellationToken);
        var restic = new LocalRestic(tools, all.Program, all.Files.Without(indexes.Unused), all.Password);
        var isLocked = await _removal.FindLockedIndexesAsync(indexes, cancellationToken);
        // A copy marks nothing: its new points come from the primary, and need whatever is in use there.
        var marks = indexes.Unused.Count > 0 || (isLocked && !storage.IsCopy);
        var rights = new GatewayRights(new ResticWriter(storage.Store, all.Files), [ResticFile.Data, ResticFile.Index])
        {
            DeleteAsync = marks ? _removal.MarkUnusedAsync : _removal.RemoveAsync,
        };
        // Repacking would write new locked packs while the old ones cannot be removed.
        string[] repacking = isLocked ? ["--max-repack-size=0"] : [];
        var result = await restic.WriteAsync(
            rights,
            ["prune", BackupSession.Connections, .. repacking],
            cancellationToken
        );
        if (
            result.ExitCode == ResticOutput.WrongPassword
            && !isLocked
            && await RemoveAllIfUnusedAsync(cancellationToken)
        )
        {
            return true;
        }

        if (!result.Succeeded)
        {
            throw restic.Failure("remove unused data", result);
        }

        var lists = new PackListing(restic, storage.Store);
        indexes = await all.Files.ListFolderAsync(ResticFile.Index, cancellationToken);
        await lists.AddMissingAsync(indexes, cancellationToken);
        await lists.RemoveObsoleteAsync(indexes, cancellationToken);
        if (marks)
        {
            await _removal.RemoveUnusedAsync(cancellationToken);
        }

        return marks || !isLocked;
    }

    // If the signing key was replaced after a namespace was deleted, its password goes with its last point.
    private async Task<bool> RemoveAllIfUnusedAsync(CancellationToken cancellationToken)
    {
        var listing = await all.Files.ListFolderAsync(null, cancellationToken);
        if (listing.Of(ResticFile.Snapshots).Any())
        {
            return false;
        }

        foreach (var file in listing.Of(ResticFile.Index).Concat(listing.Of(ResticFile.Data)))
        {
            await _removal.RemoveAsync(file, cancellationToken);
        }

        return true;
    }
}
