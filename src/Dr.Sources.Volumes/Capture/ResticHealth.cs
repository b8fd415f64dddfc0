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
    public Finding? FindLostSnapshots(Dictionary<ResticFile, long> stored, VolumesFacts earlier, bool isAccepted)
    {
        var lost = earlier.Snapshots.Count(snapshot =>
            !stored.ContainsKey(new(ResticFile.Snapshots, snapshot.Snapshot))
        );
        // A new repository has a new master key, so the files of the copy could not be put back into it.
        if (
            lost > 0
            && !stored.ContainsKey(ResticFile.Configuration)
            && !isAccepted
            && storage.Copies is [var copy, ..]
        )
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
        bool IsLost(VolumeSnapshot? snapshot) =>
            snapshot is not null && !stored.ContainsKey(new(ResticFile.Snapshots, snapshot.Snapshot));

        var points = volumes.Exists(volume => IsLost(volume.Earlier))
            ? await storage.Catalog().ReadRecentAsync(DateTimeOffset.MinValue, cancellationToken)
            : [];
        var left = (
            from point in points
            from snapshot in VolumesFacts.Of(point.Manifest).Snapshots
            where !IsLost(snapshot)
            select (Point: point.Id, Snapshot: snapshot)
        ).ToLookup(pair => pair.Snapshot.Uid);
        return from volume in volumes
            let newest = left[volume.Volume.Uid].FirstOrDefault()
            select IsLost(volume.Earlier)
                ? volume with
                {
                    Earlier = newest.Snapshot,
                    EarlierPoint = newest.Point,
                }
                : volume;
    }

    /// <summary>Records the packs of the new indexes. New snapshots may share any older pack, so all must exist.</summary>
    /// <returns>Null if they do.</returns>
    public async Task<Finding?> CheckAsync(CancellationToken cancellationToken)
    {
        var lists = new PackListing(restic, storage.Store);
        await lists.AddMissingAsync(cancellationToken);
        if (await FindLossAsync(cancellationToken) is null)
        {
            return null;
        }
        if (await ResticCheck.RunAsync(restic, null, cancellationToken) is null)
        {
            try
            {
                await lists.RemoveObsoleteAsync(cancellationToken);
            }
            catch (StoreException exception) when (exception.Kind == StoreErrorKind.Denied)
            {
                // The repository was repaired, and the next prune removes the lists.
                return null;
            }
        }
        return await FindLossAsync(cancellationToken) is { } loss ? ResticCheck.Damaged(restic.Files, loss) : null;
    }

    private async Task<string?> FindLossAsync(CancellationToken cancellationToken) =>
        await MissingFiles.FindAsync(
            restic.Files,
            await restic.Files.ListAsync(null, cancellationToken),
            cancellationToken
        );
}
