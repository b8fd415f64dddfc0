using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Wording;
using Dr.Retention;
using Dr.Runs;
using Dr.Service.Scheduling;
using Dr.Service.Watching;
using Dr.Service.Work;

namespace Dr.Service.Pruning;

/// <summary>The scheduled prune. If pruning is left to another machine, checks that it happens there.</summary>
internal sealed class PruneJob(
    DrConfiguration configuration,
    ProgramEnvironment environment,
    ClusterCatalogs catalogs,
    PruneGate gate
) : IClusterJob
{
    // The other machine may prune weekly, and warns for three days before removing many points.
    private static readonly TimeSpan s_surelyLate = TimeSpan.FromDays(14);

    private readonly UnattendedPrune _prune = new(configuration.State);

    public JobKind Kind => JobKind.Prune;

    public async Task<JobResult> DoAsync(
        ClusterOptions cluster,
        DateTimeOffset dueAt,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    )
    {
        using var composition = new PruneComposition(configuration, cluster, environment, catalogs.Of(cluster.Name));
        var pruner = composition.Pruner(progress);
        if (!cluster.Retention.Unattended)
        {
            return Left(await pruner.PlanAsync(environment.Clock.GetUtcNow() - s_surelyLate, cancellationToken));
        }

        var report = await gate.RunAsync(
            cluster.Name,
            () => _prune.RunAsync(pruner, cluster, Previous(cluster, dueAt), cancellationToken),
            cancellationToken
        );
        return JobResult.Of(report.Code(), PruneText.Summary(report), report.Findings);
    }

    /// <summary>When the prune before the one at that time was due; null if a prune follows each new point.</summary>
    public static DateTimeOffset? Previous(ClusterOptions cluster, DateTimeOffset dueAt) =>
        // One second earlier, or the result would be this prune's own due time.
        ClusterTimes.Of(cluster).Prune?.Last(dueAt - TimeSpan.FromSeconds(1));

    /// <param name="late">The points that should have been removed by now.</param>
    private static JobResult Left(PrunePlan late)
    {
        const string Text = "left to `dr-service prune`, as configured in dr.yaml";
        return late.PointsGoing == 0
            ? new JobResult(null, Text)
            : JobResult.Of(ErrorCode.Degraded, Text, [Behind(late)]);
    }

    private static Finding Behind(PrunePlan late) =>
        new(
            Severity.Warning,
            Codes.Prune.Behind,
            late.Cluster.ToString(),
            $"{HumanText.Count(late.PointsGoing, "point")} should have been removed before {HumanText.Time(late.At)}: pruning does not run, or uses other rules",
            $"check that `dr-service prune {late.Cluster} --unattended` still runs on the pruning machine, with the same retention in its dr.yaml"
        );
}
