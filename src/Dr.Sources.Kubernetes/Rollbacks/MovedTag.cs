using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Rollbacks;

/// <summary>An image name that stands for other code than in the restored state. Setting its workload back does not change that. Pure.</summary>
internal sealed record MovedTag(string Image, string Wanted, string Found)
{
    public string Message => $"was {Wanted} in the restored state, but its pods have run {Found} since";

    /// <param name="running">The containers to compare with the state that the plan restores.</param>
    public static IEnumerable<MovedTag> Find(RestorePlan plan, IEnumerable<ImageRun> running) =>
        from run in running.DistinctBy(run => (run.Image, run.Digest))
        let wanted = WantedFor(plan, run.Image)
        where wanted.Count > 0 && !wanted.Contains(run.Digest)
        select new MovedTag(run.Image, wanted[^1], run.Digest);

    /// <summary>The digest that had started last at a moment, after those that other nodes still ran.</summary>
    /// <param name="runs">Of one image name.</param>
    public static List<string> DigestsAt(IEnumerable<ImageRun> runs, DateTimeOffset? moment)
    {
        var started = runs.Where(run => run.StartedAt <= moment).OrderBy(run => run.StartedAt).ToList();
        return [.. started.Where(run => run == started[^1] || run.SeenAt >= moment).Select(run => run.Digest)];
    }

    /// <returns>None if no pod of the restored state is known to have run the image.</returns>
    public static List<string> WantedFor(RestorePlan plan, string image)
    {
        var stored = plan.Inventory.RequiredObjects.Resolved!.Images ?? [];
        if (plan.Inventory.Rollback!.Undoes is not null)
        {
            return [.. stored.Where(run => run.Image == image).Select(run => run.Digest)];
        }
        var runs = stored.Concat(RollbackChanges.Of(plan).Running).Where(run => run.Image == image).ToList();
        return DigestsAt(runs, RollbackRules.OldestFilesOf(plan)) is [_, ..] ofFiles
            ? ofFiles
            : DigestsAt(runs, plan.Items.Max(item => item.Moment));
    }
}
