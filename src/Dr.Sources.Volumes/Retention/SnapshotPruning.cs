using Dr.Errors;
using Dr.Findings;
using Dr.Leases;
using Dr.Manifests;
using Dr.Modules.Sources;
using Dr.Retention;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Gateway;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Retention;

/// <summary>Forgets the snapshots that no point in a store names, and removes the data that only they used.</summary>
internal sealed class SnapshotPruning(VolumeTools tools, SourceStorage storage) : ISharedData
{
    private readonly ResticFiles _files = new(storage.Store, storage.Layout);

    public async Task<IReadOnlyList<Finding>> PruneAsync(Lease lease, CancellationToken cancellationToken)
    {
        try
        {
            if (await _files.FindSizeAsync(ResticFile.Configuration, cancellationToken) is not null)
            {
                await RunAsync(lease, cancellationToken);
            }

            return [];
        }
        catch (DrException exception) when (exception is not LeaseHeldException)
        {
            return
            [
                new Finding(
                    Severity.Warning,
                    Codes.Volumes.NotPruned,
                    $"{storage.Layout.Cluster}",
                    $"the data of removed points may remain in the store: {exception.Message}",
                    exception.Hint
                ),
            ];
        }
    }

    private async Task RunAsync(Lease lease, CancellationToken cancellationToken)
    {
        // Listed before the points, so that the snapshot of a point that is committed meanwhile is not taken for a leftover.
        var snapshots = await _files.ListAsync(ResticFile.Snapshots, cancellationToken);
        var points = await ReadPointsAsync(cancellationToken);
        // Until a first backup has finished, the next attempt reuses what is there.
        if (points.Count == 0)
        {
            return;
        }

        var named = points.SelectMany(RepositoryObjects.SnapshotsOf).ToHashSet();
        // The snapshots of a repository that was lost and replaced cannot be recovered.
        var replacedAt = points.Max(point => VolumesFacts.Of(point.Manifest).ReplacedAt);
        var expected = points
            .Where(point => !(point.CompletedAt < replacedAt))
            .SelectMany(RepositoryObjects.SnapshotsOf);
        // An interrupted copy of the store may lack a snapshot file, and still hold the only copy of its data.
        if (expected.Except(snapshots.Keys).ToList() is [var missing, ..])
        {
            throw new IntegrityException(
                $"a point names {missing}, which is not in {_files.Description}",
                "put that file back from a copy of the store; otherwise pruning continues when the point has expired"
            );
        }

        var restic = new LocalRestic(
            tools,
            (await tools.RequireAsync(cancellationToken)).Program,
            _files,
            await FindPasswordAsync(points, cancellationToken)
        );
        var removal = new GuardedRemoval(storage.Store, restic, lease, tools.Clock);
        // What the primary still has would be copied here again.
        var inPrimary = (await storage.ListPrimaryAsync(new RepositoryObjects(), cancellationToken))
            .Select(stored => stored.Digest)
            .ToHashSet();
        foreach (var snapshot in snapshots.Keys.Except(named).Where(stored => !inPrimary.Contains(stored.Digest)))
        {
            await removal.RemoveAsync(snapshot, cancellationToken);
        }

        await RemoveDataAsync(restic, removal, cancellationToken);
    }

    private async Task RemoveDataAsync(LocalRestic all, GuardedRemoval removal, CancellationToken cancellationToken)
    {
        var restic = new LocalRestic(tools, all.Program, await _files.InUseAsync(cancellationToken), all.Password);
        var isLocked = await removal.FindLockedIndexesAsync(cancellationToken);

        // A copy marks nothing: its new points come from the primary, and need whatever is in use there.
        var marks = restic.Files.Hidden.Count > 0 || (isLocked && !storage.IsCopy);
        var rights = new GatewayRights(
            new ResticWriter(storage.Store, _files, storage.BandwidthLimiter),
            [ResticFile.Data, ResticFile.Index]
        )
        {
            DeleteAsync = marks ? removal.MarkUnusedAsync : removal.RemoveAsync,
        };

        // Repacking would write new locked packs while the old ones cannot be removed.
        string[] repacking = isLocked ? ["--max-repack-size=0"] : [];
        if (
            await restic.WriteAsync(rights, ["prune", .. repacking], "", cancellationToken) is
            { Succeeded: false } result
        )
        {
            throw restic.Failure("remove unused data", result);
        }

        var lists = new PackListing(restic, storage.Store);
        await lists.AddMissingAsync(cancellationToken);
        await lists.RemoveObsoleteAsync(cancellationToken);
        if (marks)
        {
            await removal.RemoveUnusedAsync(cancellationToken);
        }
    }

    private async Task<List<RecoveryPoint>> ReadPointsAsync(CancellationToken cancellationToken)
    {
        var listing = await storage.Catalog().ListAsync(cancellationToken);
        var points = listing.Points.Select(entry => entry.Point).ToList();
        return listing.Ids.Concat(listing.Refused).Except(points.Select(point => point.Id)).ToList() is [var unread, ..]
            ? throw new DrException(
                ErrorCode.Failed,
                $"the manifest of {unread} cannot be read, so its snapshots are unknown",
                "run `dr-restore list` to see the cause, and fix it"
            )
            : points;
    }

    // A machine that only prunes has no signing key, and one that only takes backups has no identity.
    private async Task<string> FindPasswordAsync(
        IReadOnlyList<RecoveryPoint> points,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await ResticPassword.FindAsync(storage, points, cancellationToken) ?? ResticPassword.Derive(storage);
        }
        catch (KeyException exception)
        {
            throw new KeyException(
                $"cannot open {_files.Description}: this machine has neither the signing key nor an identity of the points",
                "add an identity under identities in dr.yaml",
                exception
            );
        }
    }
}
