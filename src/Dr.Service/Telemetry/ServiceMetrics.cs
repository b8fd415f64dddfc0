using System.Diagnostics.Metrics;
using Dr.Application.Configuration;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Proofs;
using Dr.Protection;
using Dr.Service.Alerts;
using Dr.Service.Copying;
using Dr.Service.Following;
using Dr.Service.Watching;
using Dr.Service.Work;

namespace Dr.Service.Telemetry;

/// <summary>The service's gauges. Ages are computed at scrape time, so they keep growing while the store is unreadable.</summary>
/// <remarks>Names, types and meanings are a public interface: docs/reference/metrics.md.</remarks>
internal sealed class ServiceMetrics
{
    public const string MeterName = "Dr";
    private readonly DrConfiguration _configuration;
    private readonly TimeProvider _clock;
    private readonly ProtectionTracker _protections;
    private readonly Meter _meter;

    public ServiceMetrics(
        IMeterFactory meters,
        DrConfiguration configuration,
        TimeProvider clock,
        ProtectionTracker protections,
        JobTracker work,
        FollowTracker followed,
        CopyTracker copies,
        AlertDispatcher alerts,
        AlertSender deliveries,
        IJobSchedule schedule
    )
    {
        (_configuration, _clock, _protections) = (configuration, clock, protections);
        _meter = meters.Create(MeterName);
        Gauge("dr_build_info", "1, with the version as a label", () => [Version()]);
        DescribePoints();
        DescribeWork(work, alerts, schedule);
        DescribeAlerts(alerts, deliveries);
        DescribeChanges(followed);
        DescribeCopies(copies);
    }

    private void DescribePoints()
    {
        Each(
            "dr_recovery_point_age_seconds",
            "Age of the newest proven point; of the oldest source if it is partial",
            seen => (_clock.GetUtcNow() - seen.OldestSource?.Since)?.TotalSeconds
        );
        Each(
            "dr_newest_point_gaps",
            "Sources that are missing or incomplete in the newest point",
            seen => seen.Newest?.Point.Gaps.Count
        );
        Each(
            "dr_stored_point_age_seconds",
            "Age of the newest point, proven or not",
            seen => Age(seen.Past.FirstOrDefault())
        );
        Each(
            "dr_predicted_recovery_seconds",
            "How long a restore would take",
            seen => seen.PredictedRecovery?.TotalSeconds
        );
        Each(
            "dr_drill_age_seconds",
            "Time since the last drill, or since the oldest point if there was no drill",
            SinceDrill
        );
        Each("dr_stored_bytes", "Bytes of all points in the store, with the data that they share", StoredBytes);
        Each(
            "dr_store_read_age_seconds",
            "Time since the store was read",
            seen => (_clock.GetUtcNow() - seen.At).TotalSeconds
        );
        Gauge("dr_recovery_points", "Recovery points, by state", () => Seen().SelectMany(ByState));
        Gauge("dr_findings", "Findings about the cluster's points, by severity", () => Seen().SelectMany(BySeverity));
        Gauge(
            "dr_recovery_point_objective_seconds",
            "Maximum allowed age of the newest proven point",
            () => Configured(cluster => cluster.Objective.RecoveryPoint.TotalSeconds)
        );
        Gauge(
            "dr_recovery_time_objective_seconds",
            "How long a restore may take",
            () => Configured(cluster => cluster.Objective.RecoveryTime.TotalSeconds)
        );
        Gauge("dr_store_readable", "1 if the last read of the cluster's points succeeded, else 0", Readable);
    }

    private void DescribeWork(JobTracker work, AlertDispatcher alerts, IJobSchedule schedule)
    {
        Gauge(
            "dr_run_last_success_timestamp_seconds",
            "Time of the last successful job of each kind",
            () => LastSuccesses.Of(alerts.Memory.Done, Seen()).Select(entry => At(entry.Value, SourceTags(entry.Key)))
        );
        Gauge(
            "dr_run_active_seconds",
            "Elapsed time of the running job",
            () =>
                work.Running.Select(running => new Measurement<double>(
                    (_clock.GetUtcNow() - running.StartedAt).TotalSeconds,
                    Tags.Of(running.Item.Cluster, running.Item.Kind)
                ))
        );
        Gauge(
            "dr_next_due_timestamp_seconds",
            "Time of the next scheduled job of each kind",
            () =>
                from cluster in _configuration.Clusters
                from next in schedule.Next(cluster.Name).GroupBy(item => item.Kind)
                select At(next.Min(item => item.DueAt), Tags.Of(cluster.Name, next.Key))
        );
        Gauge(
            "dr_paused",
            "1 if the cluster's scheduled jobs are paused, else 0",
            () => Configured(cluster => schedule.PauseOf(cluster.Name) is null ? 0 : 1)
        );
    }

    private void DescribeAlerts(AlertDispatcher alerts, AlertSender deliveries)
    {
        Gauge(
            "dr_alerts_open",
            "Open alerts, by severity",
            () =>
                Enum.GetValues<Severity>()
                    .Where(severity => severity > Severity.Notice)
                    .Select(severity => new Measurement<double>(
                        alerts.Memory.Open.Values.Count(open =>
                            open.OverSince is null && open.Alert.Severity == severity
                        ),
                        Word("severity", severity)
                    ))
        );
        Gauge(
            "dr_alert_channel_up",
            "1 if the last use of the channel succeeded, else 0",
            () =>
                deliveries.Health.Select(entry => new Measurement<double>(
                    entry.Value.Works ? 1 : 0,
                    new KeyValuePair<string, object?>("channel", entry.Key)
                ))
        );
    }

    private void DescribeChanges(FollowTracker followed)
    {
        Gauge(
            "dr_continuous_lag_seconds",
            "Time since the newest moment that can be restored",
            () =>
                from status in followed.All
                where status is not { IsBlocked: true, Newest: null }
                let reached = status with
                {
                    Since = _protections.FindCutOff(status.Cluster, status.Source)?.Moment ?? status.Since,
                }
                select new Measurement<double>(reached.Lag(_clock.GetUtcNow()).TotalSeconds, TagsOf(status))
        );
        Gauge(
            "dr_continuous_window_seconds",
            "Length of the newest time without a gap in which any moment can be restored",
            () =>
                followed.All.Select(status => new Measurement<double>(
                    (status.Since - status.CoveredFrom)?.TotalSeconds ?? 0,
                    TagsOf(status)
                ))
        );

        static KeyValuePair<string, object?>[] TagsOf(FollowStatus status) =>
            [.. Tags.Of(status.Cluster), new("source", status.Source)];
    }

    private void DescribeCopies(CopyTracker copies)
    {
        Gauge(
            "dr_copy_lag_seconds",
            "How far a copy is behind the primary store",
            () => copies.All.Select(copy => new Measurement<double>(copy.Lag.TotalSeconds, TagsOf(copy)))
        );
        Gauge(
            "dr_copy_failing",
            "1 if the last attempt to copy to it failed",
            () => copies.All.Select(copy => new Measurement<double>(copy.Failure is null ? 0 : 1, TagsOf(copy)))
        );

        static KeyValuePair<string, object?>[] TagsOf(CopyStatus copy) =>
            [.. Tags.Of(copy.Cluster), new("copy", copy.Name)];
    }

    private void Gauge(string name, string text, Func<IEnumerable<Measurement<double>>> measure) =>
        _meter.CreateObservableGauge(name, measure, null, text);

    private void Each(string name, string text, Func<ClusterProtection, double?> measure) =>
        Gauge(
            name,
            text,
            () =>
                from seen in Seen()
                let value = measure(seen)
                where value is not null
                select new Measurement<double>(value.Value, Tags.Of(seen.Cluster))
        );

    private IEnumerable<ClusterProtection> Seen() =>
        _configuration.Clusters.Select(cluster => _protections.Find(cluster.Name)).OfType<ClusterProtection>();

    private IEnumerable<Measurement<double>> Configured(Func<ClusterOptions, double> measure) =>
        _configuration.Clusters.Select(cluster => new Measurement<double>(measure(cluster), Tags.Of(cluster.Name)));

    // No value until the store has been polled.
    private IEnumerable<Measurement<double>> Readable() =>
        from cluster in _configuration.Clusters
        let unknown = _protections.WhyUnknown(cluster.Name) is not null
        where unknown || _protections.Find(cluster.Name) is not null
        select new Measurement<double>(unknown ? 0 : 1, Tags.Of(cluster.Name));

    private double? Age(Catalogs.CatalogEntry? entry) =>
        entry is null ? null : (_clock.GetUtcNow() - entry.Point.StartedAt).TotalSeconds;

    private double? SinceDrill(ClusterProtection seen)
    {
        // If drills are disabled, a missing drill must not alert forever.
        var isHeld = _configuration.Cluster(seen.Cluster.ToString()).Schedule.Drill is not null;
        var since = seen.DrilledAt ?? (isHeld ? seen.Past.LastOrDefault()?.Point.StartedAt : null);
        return (_clock.GetUtcNow() - since)?.TotalSeconds;
    }

    private static double? StoredBytes(ClusterProtection seen) =>
        seen.Listing.Points.Sum(entry => (double)entry.Point.StoredSize) + seen.Listing.SharedSize;

    private static IEnumerable<Measurement<double>> ByState(ClusterProtection seen) =>
        Enum.GetValues<PointState>()
            .Select(state => new Measurement<double>(
                seen.Listing.Points.Count(entry => entry.State == state),
                [.. Tags.Of(seen.Cluster), Word("state", state)]
            ));

    private static IEnumerable<Measurement<double>> BySeverity(ClusterProtection seen) =>
        Enum.GetValues<Severity>()
            .Select(severity => new Measurement<double>(
                seen.Findings.Count(finding => finding.Severity == severity),
                [.. Tags.Of(seen.Cluster), Word("severity", severity)]
            ));

    private static Measurement<double> At(DateTimeOffset time, KeyValuePair<string, object?>[] tags) =>
        new(time.ToUnixTimeMilliseconds() / 1000.0, tags);

    private static KeyValuePair<string, object?>[] SourceTags(string source) =>
        source.Split('/') is [var cluster, var kind] ? [new("cluster", cluster), new("kind", kind)] : [];

    private static Measurement<double> Version() =>
        new(1, new KeyValuePair<string, object?>("version", ProgramIdentity.Of(ServiceIdentity.Name).Version));

    private static KeyValuePair<string, object?> Word(string name, Enum value) => new(name, value.Word());
}
