using Dr.Application.Configuration;
using Dr.Drills;
using Dr.Findings;
using Dr.Protection;
using Dr.Service.Alerts;
using Dr.Service.Copying;
using Dr.Service.Following;
using Dr.Service.Watching;
using Dr.Service.Work;

namespace Dr.Service.Status;

/// <summary>Combines the in-memory status of this process. It never queries or blocks, so it can serve any number of requests.</summary>
internal sealed class StatusTracker(
    DrConfiguration configuration,
    ProtectionTracker protection,
    NightHistory nights,
    FailureHistory failures,
    FollowTracker followed,
    CopyTracker copies,
    JobTracker work,
    AlertDispatcher alerts,
    TimeProvider clock,
    IJobSchedule schedule
)
{
    // A quarter of a year, which includes holidays and upgrades.
    private const int ShownNights = 90;

    /// <summary>Problems of the service itself, including the absence of alert channels, which no alert can report.</summary>
    public IReadOnlyList<Finding> Troubles => [.. alerts.Troubles, .. ChannelCheck.Silence(configuration.Alerts)];

    /// <summary>Whether other instances may be running. Their jobs are not included here.</summary>
    public bool HasOthers => configuration.Service.Database is not null;

    /// <summary>The scheduled jobs of all clusters, soonest first.</summary>
    public IReadOnlyList<JobItem> Next =>
        [.. configuration.Clusters.SelectMany(cluster => schedule.Next(cluster.Name)).OrderBy(item => item.DueAt)];

    /// <summary>The stored drills of all clusters.</summary>
    public IReadOnlyList<DrillReport> Drills =>
        [.. configuration.Clusters.SelectMany(cluster => protection.DrillsOf(cluster.Name))];

    /// <summary>Worst first, then by name.</summary>
    public IReadOnlyList<ClusterStatus> All() =>
        [
            .. configuration
                .Clusters.Select(Of)
                .OrderByDescending(status => status.Health)
                .ThenBy(status => status.Name.ToString(), StringComparer.Ordinal),
        ];

    public IEnumerable<ClusterStatus> WithApplications() =>
        configuration
            .Clusters.Where(cluster => protection.Find(cluster.Name) is { Applications.Count: > 0 })
            .Select(Of);

    /// <summary>Null if dr.yaml has no such cluster.</summary>
    public ClusterStatus? Find(ClusterName name) =>
        configuration.Clusters.FirstOrDefault(cluster => cluster.Name == name) is { } cluster ? Of(cluster) : null;

    private ClusterStatus Of(ClusterOptions cluster)
    {
        var now = clock.GetUtcNow();
        var seen = protection.Find(cluster.Name);
        return new ClusterStatus
        {
            Name = cluster.Name,
            At = now,
            Protection = seen,
            WhyUnknown = protection.WhyUnknown(cluster.Name),
            Nights = NightsOf(cluster.Name, seen, Nights.DateOf(now)),
            Continuous = cluster.Continuous,
            Followed = followed.Of(cluster.Name),
            Copies = copies.Of(cluster.Name),
            Warnings =
            [
                .. followed
                    .Of(cluster.Name)
                    .SelectMany(source =>
                        FollowFindings.Of(source, cluster.Continuous ?? ContinuousOptions.Default, now)
                    ),
                .. copies.Of(cluster.Name).SelectMany(copy => copy.Findings(now)),
            ],
            Failures = failures.Of(cluster.Name),
            Running = [.. work.Running.Where(running => running.Item.Cluster == cluster.Name)],
            Drills = protection.DrillsOf(cluster.Name),
            Next = schedule.Next(cluster.Name),
            Pause = schedule.PauseOf(cluster.Name),
        };
    }

    private List<Night> NightsOf(ClusterName cluster, ClusterProtection? seen, DateOnly today)
    {
        var stored = seen is null ? new Dictionary<DateOnly, NightState>() : Nights.Of(seen.Listing, today);
        // A backup that fails early leaves nothing in the store.
        var failed = failures.Of(cluster).Select(failure => Nights.DateOf(failure.StartedAt)).ToHashSet();
        return
        [
            .. Nights
                .Last(stored, nights.Of(cluster), today, ShownNights)
                .Select(night =>
                    night.State == NightState.None && failed.Contains(night.Date)
                        ? new Night(night.Date, NightState.Failed)
                        : night
                ),
        ];
    }
}
