using Dr.Errors;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Segments;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Rollbacks;

/// <summary>Refuses a state with which a rollback would delete the wrong objects, or run code on the data of another version. Pure.</summary>
public static class RollbackRules
{
    /// <summary>An object that cannot be read would be taken for a new one.</summary>
    /// <exception cref="DrException">Not all objects of the requested state are known.</exception>
    public static void RequireWholeState(Rollback request, ResolvedObjects? resolved, RestoreSource.FromPoint source)
    {
        if (resolved is null)
        {
            var cause = source.Sandbox!.FindObstacle(RestoreParts.Objects);
            throw Obstacles.Refusal(
                request,
                $"the objects and Secrets of point {source.Point.Id} cannot be read from etcd's data{(cause is null ? "" : $": {cause.Message}")}",
                cause?.Hint ?? "`dr-restore restore WHAT --overwrite` sets objects back from the export"
            );
        }

        var obstacles = new Obstacles(request);
        if (resolved.SecretsObstacle is { } locked)
        {
            obstacles.Add(locked.Message, locked.Hint);
        }

        foreach (var loss in resolved.Losses.Where(loss => loss.Kind == LossKind.Unreadable))
        {
            obstacles.Add(
                $"{loss.Name}: {loss.Reason}",
                "`dr-restore restore WHAT --overwrite` sets the other objects back"
            );
        }

        if (source.Request.Moments.GetValueOrDefault(RestoreParts.Objects)?.Shortfall is { } shortfall)
        {
            obstacles.Add(
                $"its objects are not stored for that moment: {shortfall}",
                $"use `--from {source.Point.Id}`"
            );
        }

        obstacles.ThrowIfAny();
    }

    /// <returns>The plan, with a row for each workload that may have been upgraded after the backup of the files.</returns>
    /// <exception cref="DrException">The files of the plan do not belong to its workloads.</exception>
    public static RestorePlan MatchFiles(RestorePlan plan)
    {
        if (plan.Inventory.Rollback is not { WithFiles: true, Undoes: null } request)
        {
            return plan;
        }
        var claims = plan.Claims!.Where(claim => !claim.WasUnbound).ToList();
        if (claims.Count > 0 && !claims.Exists(claim => claim.HasFiles))
        {
            throw Obstacles.Refusal(
                request,
                $"no backup of that state has the files of {string.Join(", ", claims.Select(claim => claim.Name))}",
                "choose another state; or add --no-files if the earlier version can run on the present data"
            );
        }

        var resolved = plan.Inventory.RequiredObjects.Resolved!;
        var members = resolved
            .Objects.Where(item => item.Role <= ObjectRole.Related)
            .Select(item => $"{item.Version.ToName()}")
            .ToHashSet();
        var upgrades = resolved.ImageChanges!.Where(change => members.Contains(change.Subject)).ToList();
        RefuseUpgrades(plan, upgrades.FindAll(change => change.Before is not null));

        var doubts = upgrades.Where(change => change.Before is null && change.Time > OldestFilesOf(plan)).Select(Doubt);
        return plan with { Items = [.. plan.Items, .. doubts.DistinctBy(row => row.Name)] };
    }

    /// <summary>Adds a row for each tag that runs before and after the rollback, and may have moved unseen.</summary>
    public static RestorePlan AddUnknownTags(RestorePlan plan)
    {
        const string Reason = "its digest in the restored state is unknown, so the tag may stand for newer code";
        var rows =
            from image in RollbackChanges.Of(plan).RunningAgain.Select(run => run.Image).Distinct()
            where !image.Contains('@', StringComparison.Ordinal) && MovedTag.WantedFor(plan, image) is []
            select new RestoreItem(RestoreParts.Objects, $"image {image}").AtBest(ItemState.NotChecked, Reason);
        return plan with { Items = [.. plan.Items, .. rows] };
    }

    /// <returns>Null if it restores no files.</returns>
    internal static DateTimeOffset? OldestFilesOf(RestorePlan plan) =>
        plan.Items.Where(item => item.Part == RestoreParts.Volumes).Min(item => item.Moment);

    private static RestoreItem Doubt(ImageChange change) =>
        new RestoreItem(RestoreParts.Objects, $"images for {change.Subject}").AtBest(
            ItemState.NotChecked,
            $"they were deployed at {RestoreMoment.Text(change.Time)}, after the backup of the files, which may therefore belong to an earlier version"
        );

    private static void RefuseUpgrades(RestorePlan plan, List<ImageChange> upgrades)
    {
        var request = plan.Inventory.Rollback!;
        var mismatches =
            from files in plan.Items
            where files is { Part: RestoreParts.Volumes, Moment: not null }
            from changes in upgrades
                .Where(change => change.IsRestored != (change.Time < files.Moment))
                .GroupBy(change => change.Subject)
            where changes.First().Before != changes.Last().After
            orderby changes.First().Time
            select (files, changes.First());
        if (mismatches.ToList() is [var (item, first), ..])
        {
            throw Obstacles.Refusal(
                request,
                $"the files of {item.Name} are from {RestoreMoment.Text(item.Moment!.Value)}, and belong to another version: the images for {first.Subject} went from {first.Before} to {first.After} at {RestoreMoment.Text(first.Time)}",
                $"choose a moment before that change with `dr-restore history namespace/{request.Namespace}`, or add --no-files"
            );
        }
    }
}
