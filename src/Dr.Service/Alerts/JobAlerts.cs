using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Service.Work;

namespace Dr.Service.Alerts;

/// <summary>Builds the alerts about jobs. Pure.</summary>
internal static class JobAlerts
{
    public static bool IsFailure(Alert alert) =>
        alert.Code.StartsWith("work.", StringComparison.Ordinal)
        && alert.Code.EndsWith("-failed", StringComparison.Ordinal);

    /// <param name="since">When the job last reported progress.</param>
    public static Alert Silent(JobItem item, DateTimeOffset since) =>
        New(
            Severity.Warning,
            item,
            "silent",
            $"the {item} has reported no progress since {HumanText.Time(since)}: it may be stuck or reading something large",
            "check its current step in the web interface; if it is stuck, run `systemctl restart dr-service`"
        );

    /// <param name="before">The alerts of the previous run of this job.</param>
    public static IEnumerable<Alert> Of(JobOutcome outcome, IReadOnlyList<Alert> before)
    {
        var cluster = outcome.Item.Cluster.ToString();
        var findings = Alert
            .Of(cluster, outcome.Result.Findings)
            .Select(alert =>
                outcome.Item.Namespace is { } space ? alert with { Application = space, Namespaces = space } : alert
            )
            .ToList();
        if (outcome.IsGood)
        {
            return findings.Count > 0 || outcome.Result.Code is null
                ? findings
                : [New(Severity.Warning, outcome.Item, "degraded", outcome.Result.Text, outcome.Result.Hint)];
        }

        // Earlier alerts stay open, because a failed run may not have rechecked them.
        var failure = New(
            SeverityOf(outcome.Item.Kind),
            outcome.Item,
            "failed",
            $"{outcome.Item} failed: {outcome.Result.Text}",
            outcome.Result.Hint
        );
        return
        [
            failure,
            .. findings.Concat(before).Where(alert => alert.Key != failure.Key).DistinctBy(alert => alert.Key),
        ];
    }

    private static Alert New(Severity severity, JobItem item, string how, string text, string hint) =>
        new(severity, $"work.{item.Kind.Word()}-{how}", item.Cluster.ToString(), text, hint)
        {
            About = item.Namespace,
            Application = item.Namespace,
            Namespaces = item.Namespace,
        };

    // Without these three jobs the cluster is unprotected. The others can wait until morning.
    private static Severity SeverityOf(JobKind kind) =>
        kind is JobKind.Backup or JobKind.Verify or JobKind.Prove ? Severity.Critical : Severity.Warning;
}
