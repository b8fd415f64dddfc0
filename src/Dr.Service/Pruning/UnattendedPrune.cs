using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Retention;

namespace Dr.Service.Pruning;

/// <summary>An unattended prune. If a policy change expires many points, it warns for days before removing any.</summary>
/// <param name="state">The directory for state that is kept between prunes.</param>
internal sealed class UnattendedPrune(string state)
{
    private readonly PruneNotices _notices = new(state);

    /// <param name="last">When the previous prune was due; null if a prune follows each new point.</param>
    /// <exception cref="LeaseHeldException">Another run holds the lease.</exception>
    public async Task<PruneReport> RunAsync(
        Pruner pruner,
        ClusterOptions cluster,
        DateTimeOffset? last,
        CancellationToken cancellationToken
    )
    {
        var report = await pruner.RunAsync(
            plan => PruneLimit.Now(plan, last, ReportedSince(cluster, plan, last)),
            cancellationToken
        );
        if (ReportedSince(cluster, report.Plan, last) is not { } since)
        {
            return report;
        }

        var many = Many(report.Plan, since + PruneLimit.Notice, PruneLimit.Of(report.Plan, last));
        return report with { Findings = [.. report.Findings, many] };
    }

    private DateTimeOffset? ReportedSince(ClusterOptions cluster, PrunePlan plan, DateTimeOffset? last)
    {
        if (PruneLimit.IsExceeded(plan, last))
        {
            return _notices.Begin(cluster, plan.At);
        }

        _notices.End(cluster.Name);
        return null;
    }

    private static Finding Many(PrunePlan plan, DateTimeOffset time, int atOnce) =>
        new(
            Severity.Warning,
            Codes.Prune.Many,
            plan.Cluster.ToString(),
            $"{plan.PointsGoing} points have expired under the retention in dr.yaml, more than new points account for: "
                + (
                    time > plan.At
                        ? $"none is removed before {HumanText.Time(time)}"
                        : $"{atOnce} are removed at a time"
                ),
            $"if this is not intended, fix retention in dr.yaml; `dr-service prune {plan.Cluster} --dry-run` lists the points"
        );
}
