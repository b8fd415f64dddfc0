using System.Text.Json.Serialization;
using Dr.Catalogs;
using Dr.Findings;
using Dr.Manifests;
using Dr.Protection;
using Dr.Retention;
using Dr.Segments;

namespace Dr.Modules.Sources;

/// <summary>Reads the timelines of a cluster's applications from one store, and asks them. Nothing else answers these questions.</summary>
public interface IApplicationTimelines
{
    /// <summary>What a restore of the newest state would give each application.</summary>
    Task<ApplicationOverview> ReadOverviewAsync(OverviewQuery query, CancellationToken cancellationToken);

    /// <summary>Whether the log of each database leads from its newest backup to its end.</summary>
    /// <param name="recipients">Those whose identities are available; null if they are not known.</param>
    Task<LogOverview> ReadLogsAsync(
        CatalogListing listing,
        IReadOnlySet<string>? recipients,
        CancellationToken cancellationToken
    );

    /// <summary>The moments to which one application can be restored.</summary>
    Task<RestorableMoments> ReadMomentsAsync(
        string application,
        OverviewQuery query,
        CancellationToken cancellationToken
    );

    /// <summary>The times in which each database can be restored to any moment, also those of databases that are gone.</summary>
    /// <param name="list">Called only if a log is stored.</param>
    Task<IReadOnlyList<CoveredWindow>> ReadWindowsAsync(
        Func<Task<CatalogListing>> list,
        CancellationToken cancellationToken
    );

    /// <summary>What a moment needs: the backup of each claim.</summary>
    Task<ResolvedState> ResolveAsync(StateQuery query, CancellationToken cancellationToken);

    /// <summary>The applications that had files in a replaced cluster, and have not got them back.</summary>
    Task<IReadOnlyList<AwaitedApplication>> ListAwaitedAsync(
        CatalogListing listing,
        CancellationToken cancellationToken
    );

    /// <summary>What must be kept under a policy, and why.</summary>
    Task<ApplicationNeeds> FindNeedsAsync(
        RetentionPolicy policy,
        CatalogListing listing,
        DateTimeOffset now,
        CancellationToken cancellationToken
    );

    /// <summary>Whether a time is the one by which Dr names a backup of an application.</summary>
    Task<bool> HasBackupAtAsync(DateTimeOffset time, CancellationToken cancellationToken);

    /// <summary>When the newest backup of any application was completed; null if there is none.</summary>
    Task<DateTimeOffset?> FindLastCaptureAsync(CancellationToken cancellationToken);
}

/// <param name="Cluster">The replaced cluster that has its files.</param>
/// <param name="HasLaterBackup">It has had claims in a later cluster too.</param>
public sealed record AwaitedApplication(string Name, ClusterLife Cluster, bool HasLaterBackup);

public sealed record OverviewQuery(CatalogListing Listing, RetentionPolicy Policy, DateTimeOffset Now)
{
    /// <summary>Whether a restore can start from a point, as far as its control plane and its keys are concerned.</summary>
    public Func<CatalogEntry, bool> CanOpen { get; init; } = _ => true;

    /// <inheritdoc cref="Schedules.SchedulePolicy.PacesVolumes"/>
    public bool IsPaced { get; init; }

    /// <summary>Those that the cluster has now; null if only the store is known.</summary>
    public IReadOnlySet<string>? ExistingClaims { get; init; }
}

/// <param name="Kept">The claims that are gone, newest first.</param>
public sealed record ApplicationOverview(IReadOnlyList<StoredApplication> Applications, IReadOnlyList<KeptState> Kept)
{
    /// <summary>The replaced clusters of which all claims have been restored.</summary>
    public IReadOnlyList<ClusterLife> Restored { get; init; } = [];

    /// <summary>Newest first.</summary>
    public IReadOnlyList<DeletedApplication> Deleted { get; init; } = [];

    /// <summary>Released volumes, and what restores have left on the nodes.</summary>
    public IReadOnlyList<ExtraData> Extra { get; init; } = [];

    /// <summary>About volumes that belong to no application.</summary>
    public IReadOnlyList<Finding> Findings { get; init; } = [];
}

/// <param name="Index">The newest; null if there is none.</param>
/// <param name="Damage">For each database whose log does not lead from its newest backup to its end.</param>
/// <param name="Bytes">Of all logs since the backups in the newest point.</param>
public sealed record LogOverview(SegmentHeader? Index, IReadOnlyList<Finding> Damage, long Bytes)
{
    public static LogOverview None { get; } = new(null, [], 0);
}

/// <summary>The states to which one application can be restored.</summary>
/// <param name="Backups">Newest first.</param>
/// <param name="Windows">Of its objects, and of each database whose log is stored.</param>
/// <param name="Kept">Its claims that are gone.</param>
public sealed record RestorableMoments(
    IReadOnlyList<ApplicationBackup> Backups,
    IReadOnlyList<CoveredWindow> Windows,
    IReadOnlyList<KeptState> Kept
)
{
    /// <summary>Its row in the overview, as of the same reading; null if it has none.</summary>
    [JsonIgnore]
    public StoredApplication? Newest { get; init; }
}
