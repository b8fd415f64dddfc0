using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Modules.Sources;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Gateway;
using Dr.Sources.Volumes.Restic;
using Dr.Stores;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Checks, as part of a backup, that the repository has lost nothing.</summary>
internal sealed class ResticHealth(LocalRestic restic, SourceStorage storage)
{
    /// <param name="earlier">Of the last backup.</param>
    /// <param name="isAccepted">The user wants a new repository.</param>
    /// <returns>Null if all snapshots of the last backup exist.</returns>
    /// <exception cref="IntegrityException">The repository is gone, and a copy may have it.</exception>
    public Finding? FindLostSnapshots(
        Dictionary<ResticFile, long> stored,
        bool exists,
        IEnumerable<VolumeSnapshot> earlier,
        bool isAccepted
    )
    {
        var lost = earlier.Count(snapshot => IsLost(snapshot, stored));
        // A new repository would upload everything again, and leave the earlier points without their data.
        if (lost > 0 && !exists && !isAccepted && storage.Copies is [var copy, ..])
        {
            throw new IntegrityException(
                $"{restic.Files.Description} is gone, with the volume data of all earlier points",
                $"put it back with `dr-service copy {storage.Layout.Cluster} --from {copy}`; if no copy has it, run `dr-service backup {storage.Layout.Cluster} --accept volumes`"
            );
        }
        return lost == 0
            ? null
            : new Finding(
                Severity.Critical,
                Codes.Volumes.SnapshotsLost,
                VolumesFacts.Source,
                $"{restic.Files.Description} has lost {HumanText.Count(lost, "snapshot")} of the last backup",
                "find out what deletes objects there; `dr-restore list` shows the affected points as suspect"
            );
    }

    /// <summary>If the last snapshot of a volume is lost, the newest one that is left is its last good state.</summary>
    public async Task<IEnumerable<WantedVolume>> WithStoredSnapshotsAsync(
        List<WantedVolume> volumes,
        Dictionary<ResticFile, long> stored,
        CancellationToken cancellationToken
    )
    {
        var points = volumes.Exists(volume => IsLost(volume.Earlier, stored))
            ? await storage.Catalog().ReadRecentAsync(DateTimeOffset.MinValue, cancellationToken)
            : [];
        var left = (
            from point in points
            from snapshot in VolumesFacts.Of(point.Manifest).Snapshots
            where snapshot.Repository == restic.Files.Repository && !IsLost(snapshot, stored)
            select (Point: point.Id, Snapshot: snapshot)
        ).ToLookup(pair => pair.Snapshot.Uid);
        return from volume in volumes
            let newest = left[volume.Volume.Uid].FirstOrDefault()
            select IsLost(volume.Earlier, stored)
                ? volume with
                {
                    Earlier = newest.Snapshot,
                    LastConsistentPoint = WantedVolume.ConsistentPointOf(newest.Snapshot, newest.Point),
                }
                : volume;
    }

    /// <summary>Checks that nothing was removed during the backup, and records the packs of the new indexes.</summary>
    /// <param name="expected">Indexes and snapshots. A prune that ran after this backup lost its lease may have removed them.</param>
    public async Task FinishAsync(IEnumerable<ResticFile> expected, CancellationToken cancellationToken)
    {
        var indexes = await restic.Files.ListFolderAsync(ResticFile.Index, cancellationToken);
        var snapshots = await restic.Files.ListAsync(ResticFile.Snapshots, cancellationToken);
        if (expected.Except(indexes.InUse).Except(snapshots.Keys).ToList() is [var lost, ..])
        {
            throw new SourceUnavailableException(
                $"{lost} disappeared from {restic.Files.Description} during the backup",
                "find out what deletes objects there: a prune, a bucket lifecycle rule or a user; then run the backup again"
            );
        }

        await new PackListing(restic, storage.Store).AddMissingAsync(indexes, cancellationToken);
    }

    /// <summary>New snapshots may share any older pack, so all must exist.</summary>
    /// <param name="listing">Of the whole repository.</param>
    /// <returns>Null if they do.</returns>
    public async Task<Finding?> CheckAsync(ResticListing listing, CancellationToken cancellationToken)
    {
        if (await FindLossAsync(listing, cancellationToken) is not { } loss)
        {
            return null;
        }

        if (!listing.ListsWithoutIndex.Any() || await ResticCheck.RunAsync(restic, null, cancellationToken) is not null)
        {
            return ResticCheck.Damaged(restic.Files, loss);
        }

        try
        {
            await new PackListing(restic, storage.Store).RemoveObsoleteAsync(listing, cancellationToken);
        }
        catch (StoreException exception) when (exception.Kind == StoreErrorKind.Denied)
        {
            // The repository was repaired, and the next prune removes the lists.
            return null;
        }

        return
            await FindLossAsync(await restic.Files.ListFolderAsync(null, cancellationToken), cancellationToken)
                is { } left
            ? ResticCheck.Damaged(restic.Files, left)
            : null;
    }

    private Task<string?> FindLossAsync(ResticListing listing, CancellationToken cancellationToken) =>
        MissingFiles.FindAsync(
            restic.Files,
            listing.InUse.ToDictionary(file => file, file => listing.Sizes[file]),
            cancellationToken
        );

    private bool IsLost(VolumeSnapshot? snapshot, Dictionary<ResticFile, long> stored) =>
        snapshot?.Repository == restic.Files.Repository
        && !stored.ContainsKey(new(ResticFile.Snapshots, snapshot.Snapshot));
}
