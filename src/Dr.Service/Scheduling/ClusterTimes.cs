using Dr.Application.Configuration;
using Dr.Service.Work;
using Quartz;

namespace Dr.Service.Scheduling;

/// <summary>The schedule of each job kind for a cluster; null if the kind has no schedule.</summary>
internal sealed record ClusterTimes(
    CronTimes? Backup,
    CronTimes? Proof,
    CronTimes? Prune,
    CronTimes? Check,
    CronTimes? Drill,
    CronTimes? Volumes
)
{
    public static ClusterTimes Of(ClusterOptions cluster)
    {
        var policy = cluster.Schedule;
        return new ClusterTimes(
            CronTimes.Of(policy.Backup, policy, cluster.Name),
            CronTimes.Of(policy.Proof, policy, cluster.Name),
            CronTimes.Of(policy.Prune, policy, cluster.Name),
            CronTimes.Of(policy.Check, policy, cluster.Name),
            CronTimes.Of(policy.Drill, policy, cluster.Name),
            CronTimes.Of(policy.Volumes, policy, cluster.Name)
        );
    }

    /// <summary>The kinds that have a schedule. Verification has none, because it follows a backup.</summary>
    public IEnumerable<(JobKind Kind, CronTimes Times)> All =>
        new[]
        {
            Timed(JobKind.Backup, Backup),
            Timed(JobKind.Prove, Proof),
            Timed(JobKind.Prune, Prune),
            Timed(JobKind.Check, Check),
            Timed(JobKind.Drill, Drill),
            Timed(JobKind.Volumes, Volumes),
        }.OfType<(JobKind, CronTimes)>();

    /// <summary>The job for a fired trigger. The trigger's group is the cluster, and its name is the kind.</summary>
    /// <returns>Null if only an instance with a newer dr.yaml has this schedule. That instance finds the due job from the store.</returns>
    public static JobItem? WorkOf(TriggerKey trigger, DateTimeOffset fired, DrConfiguration configuration)
    {
        var name = ClusterName.Parse(trigger.Group);
        var kind = JobKindNames.Parse(trigger.Name);
        var cluster = configuration.Clusters.FirstOrDefault(cluster => cluster.Name == name);
        var times = cluster is null ? null : Of(cluster).All.FirstOrDefault(pair => pair.Kind == kind).Times;
        // Checks and prunes leave no record in the store, so they would be lost.
        return times is null && JobEvidence.Knows(kind)
            ? null
            : new JobItem(name, kind, times?.Started(fired) ?? fired);
    }

    private static (JobKind, CronTimes)? Timed(JobKind kind, CronTimes? times) => times is null ? null : (kind, times);
}
