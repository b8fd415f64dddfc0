using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Finds the claims of another cluster whose volumes are those of the captured one, such as an NFS export that both name.</summary>
internal sealed class OldStorage(RestoreSetup setup, RestoreSource.FromPoint source)
{
    // The service of a running cluster has stored changes since.
    private static readonly TimeSpan s_recent = TimeSpan.FromMinutes(1);

    /// <returns>The plan, with a notice for each of them.</returns>
    /// <exception cref="DrException">The captured cluster still runs, or the run would replace its files unasked.</exception>
    public async Task<RestorePlan> CheckAsync(RestorePlan plan, CancellationToken cancellationToken)
    {
        if (
            !plan.Inventory.RequiredVolumes.IsElsewhere
            || plan.Volumes is null
            || await FindAsync(plan, cancellationToken) is not [_, ..] shared
        )
        {
            return plan;
        }

        var what = $"will not restore {string.Join(", ", shared)}: its volume is the storage that the captured cluster";
        const string Own = "give the claim a volume of its own";
        if (
            (source.Replays.Count > 0 && source.Request.Time is null && setup.Clock.GetUtcNow() - source.At < s_recent)
            || await StoreAccess.ReachesAsync(setup, plan, source.Point.ClusterUid, cancellationToken)
        )
        {
            throw new DrException(
                ErrorCode.Failed,
                $"{what} uses, which still runs",
                $"{Own}, or shut that cluster down"
            );
        }

        if (plan.Inventory.Rollback is { Data.OverwritesOldStorage: false })
        {
            throw new DrException(
                ErrorCode.Failed,
                $"{what} has used, and may have newer files than any backup",
                $"to keep those files, and restore only the Secrets, add --no-files. To replace them, add --overwrite; but if that cluster still runs, {Own}"
            );
        }

        var notices = shared.Select(claim => new Finding(
            Severity.Notice,
            Codes.Volumes.Limit,
            claim,
            "has the storage that the captured cluster has used, so both would write to it",
            $"make sure that it is shut down, or {Own}"
        ));
        return plan with { Notices = [.. plan.Notices, .. notices] };
    }

    private async Task<List<string>> FindAsync(RestorePlan plan, CancellationToken cancellationToken)
    {
        var shared = (
            from claim in plan.Claims!
            where claim is { HasFiles: true, Content: not null, OldVolume: not null }
            let volumes = (New: new ClusterVolume(claim.Content!), Old: new ClusterVolume(claim.OldVolume!))
            where volumes.New.Path is null && (volumes.New.Covers(volumes.Old) || volumes.Old.Covers(volumes.New))
            select claim.Name
        ).ToList();

        // Another machine may have the same path, and the same name.
        var hosts = HostSet.Of(plan.Inventory, setup.Clock);
        foreach (
            var targets in plan
                .RequiredVolumes.Targets.Where(target => target.Snapshot.DirectoryId is [_, ..])
                .GroupBy(target => target.Host)
        )
        {
            var node = await NodeDirectories.ReadAsync(
                hosts[targets.Key],
                targets.Select(target => target.Path),
                cancellationToken
            );
            shared.AddRange(
                targets
                    .Where(target => node.Directories[target.Path].Id == target.Snapshot.DirectoryId)
                    .Select(target => target.Claim!)
            );
        }

        return shared;
    }
}
