using Dr.Application.Configuration;
using Dr.Catalogs;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Protection;
using Dr.Runs;
using Dr.Segments;
using Dr.Stores;

namespace Dr.Application.Status;

/// <summary>Reads how well one store protects a cluster. The command and the service both use it.</summary>
public sealed class ProtectionReader(
    DrConfiguration configuration,
    ClusterOptions cluster,
    ProgramEnvironment environment,
    IObjectReader store
)
{
    // A day of one source takes about 15 requests. Meanwhile the service's follower reports the end of its chain.
    private static readonly TimeSpan s_listChangesEvery = TimeSpan.FromMinutes(15);

    private readonly IApplicationData? _data = SourceModules.Of(environment).ApplicationData();
    private volatile ListedChanges? _changes;

    /// <summary>Whether this machine can open points. If not, another machine must check them.</summary>
    public bool IsCheckedHere { get; init; } = true;

    /// <param name="catalog">Of the same store.</param>
    public async Task<StoreReading> ReadAsync(Catalog catalog, CancellationToken cancellationToken)
    {
        var listing = await catalog.ListAsync(cancellationToken);
        var drills = await catalog.ListDrillsAsync(cancellationToken);
        var seen = ClusterProtection
            .Of(cluster.Name, listing, drills.Drills, cluster.Objective, environment.Clock.GetUtcNow(), IsCheckedHere)
            .With(drills.Findings);
        var reach = new RestoreReach(configuration, cluster, environment);
        var changes = await ListChangesAsync(catalog, seen, reach, cancellationToken);
        seen = reach.AddTo(seen, changes.Runs).With(changes.Logs.Damage).WithLogs(changes.Logs.Bytes);
        seen = seen with { Kept = [.. KeptClusters(seen)], IsOnlyOnThisMachine = IsOnlyOnThisMachine() };
        if (_data is not null && seen.Past.Any(entry => entry.Point.HasUsable(_data.Name)))
        {
            var query = new OverviewQuery(listing, cluster.Retention, seen.At)
            {
                CanOpen = entry => reach.CanOpen(entry.Point, _data.Name),
                IsPaced = cluster.Schedule.PacesVolumes,
                ExistingClaims = await FindExistingAsync(seen, cancellationToken),
            };
            seen = WithApplications(seen, await TimelinesIn(catalog).ReadOverviewAsync(query, cancellationToken));
        }
        var rollbacks = RollbackRecords.In(configuration.State).List(cluster.Name);
        seen = seen.With([.. RollbackRecord.Warnings(rollbacks, seen.At)]) with { Rollbacks = rollbacks };
        return new(seen, changes.Runs, drills.Drills, changes.Logs);
    }

    /// <param name="application">A valid name of a namespace.</param>
    public async Task<RestorableMoments> ReadMomentsAsync(
        Catalog catalog,
        CatalogListing listing,
        string application,
        CancellationToken cancellationToken
    )
    {
        var reach = new RestoreReach(configuration, cluster, environment);
        var query = new OverviewQuery(listing, cluster.Retention, environment.Clock.GetUtcNow())
        {
            CanOpen = entry => reach.CanOpen(entry.Point, _data!.Name),
        };
        return _data is null
            ? new([], [], [])
            : await TimelinesIn(catalog).ReadMomentsAsync(application, query, cancellationToken);
    }

    /// <summary>The source with the moment that all its applications reach, if that is not the one of its point.</summary>
    private static RestorableSource Adjust(RestorableSource source, ClusterProtection seen)
    {
        var claims = seen.Applications.SelectMany(application => application.Claims).Where(claim => !claim.IsLeftOut);
        // Null sorts first.
        var oldest = claims.Select(claim => claim.Moment).Order().FirstOrDefault();
        if (seen.Past.Any(entry => entry.Point.Id == source.Point && entry.Damage.Any()))
        {
            return source with { Moment = oldest, Point = oldest is null ? null : source.Point, IsComplete = false };
        }
        var isLater = oldest > source.Moment && seen.Applications.All(application => application.IsAfterPoint);
        return isLater ? source with { Moment = oldest } : source;
    }

    // A kit is used on any machine, and its store may be a disk that was brought there.
    private bool IsOnlyOnThisMachine()
    {
        var original = configuration.Original ?? configuration;
        var stores = original.Copies.Select(copy => copy.Store).Append(original.Store);
        return configuration.Kit is null && !stores.Any(options => options.Settings.IsOnAnotherMachine());
    }

    private Task<IReadOnlySet<string>?> FindExistingAsync(
        ClusterProtection seen,
        CancellationToken cancellationToken
    ) =>
        _data!.FindClaimsAsync(
            configuration.ContextOf(cluster, [], environment, new Progress<RunEvent>()),
            seen.Past.First().Point.ClusterUid,
            cancellationToken
        );

    private bool HasChangesSince(DateTimeOffset time, ClusterProtection seen) =>
        seen.At - time < cluster.Continuous?.Keep
        && seen.Sources.Any(source => source is { Source: RestoreParts.Objects, FromChanges: true });

    private IApplicationTimelines TimelinesIn(Catalog catalog) =>
        _data!.TimelinesIn(store, catalog.Layout, catalog.Trusted);

    private async Task<ListedChanges> ListChangesAsync(
        Catalog catalog,
        ClusterProtection seen,
        RestoreReach reach,
        CancellationToken cancellationToken
    )
    {
        var starts = reach.StartsIn(seen);
        if (_changes is { } known && seen.At - known.At < s_listChangesEvery && known.Starts.SequenceEqual(starts))
        {
            return known;
        }
        var segments = new SegmentReader(store, catalog.Layout, catalog.Trusted);
        var runs = await reach.ReadChangesAsync(segments, starts, cancellationToken);
        var logs =
            _data is not null && cluster.Continuous is { Databases: true }
                ? await TimelinesIn(catalog).ReadLogsAsync(seen.Listing, reach.Recipients, cancellationToken)
                : LogOverview.None;
        // The numbers of a week would take megabytes for each cluster.
        var outlines = runs.Select(run =>
            run with
            {
                Chain = new(run.Chain.Source, run.Chain.Id, [run.Chain.Numbers[0]]),
            }
        );
        return _changes = new(seen.At, starts, [.. outlines], logs);
    }

    private IEnumerable<KeptState> KeptClusters(ClusterProtection seen) =>
        from life in seen.Listing.KeptClusters(cluster.Retention.Deleted, seen.At).Reverse()
        from last in seen.Listing.Points.Where(entry => entry.Point.Id <= life.LastPoint).Take(1)
        let backup = new ApplicationBackup(
            last.Point.StartedAt,
            last.Point.Id,
            last.State.Word(),
            last.Point.Size,
            null
        )
        select new KeptState(
            $"{cluster.Name}",
            "replaced by another cluster",
            backup,
            life.KeptUntil(cluster.Retention.Deleted)
        );

    private ClusterProtection WithApplications(ClusterProtection seen, ApplicationOverview overview)
    {
        var newest = seen.Past.First(entry => entry.Point.HasUsable(_data!.Name));
        var reached = seen.Sources.FirstOrDefault(source => source.Source == _data!.Name);
        // What keeps a restore from the newest point affects every application.
        var causes =
            reached?.Point == newest.Point.Id && newest.Archived is null
                ? []
                : seen.Findings.Where(finding =>
                    finding.Code
                        is Codes.Protection.Suspect
                            or Codes.Point.Archived
                            or Codes.Kit.Incomplete
                            or Codes.Keys.NotOpenedHere
                );
        var applications = overview.Applications.Select(application =>
            application with
            {
                Findings = [.. causes, .. application.Findings],
            }
        );
        seen = seen.WithApplications(_data!.Name, [.. applications]).WithNew(overview.Findings);
        return seen with
        {
            Sources = [.. seen.Sources.Select(source => source == reached ? Adjust(source, seen) : source)],
            Extra = overview.Extra,
            Deleted =
            [
                .. overview.Deleted.Select(deleted =>
                    deleted with
                    {
                        HasChanges = HasChangesSince(deleted.Backup.Time, seen),
                    }
                ),
            ],
            Kept = [.. seen.Kept, .. overview.Kept.Where(state => !state.IsOfReplacedCluster)],
        };
    }

    private sealed record ListedChanges(
        DateTimeOffset At,
        IReadOnlyList<(RecoveryPointId Id, string Source, DateTimeOffset Time)> Starts,
        IReadOnlyList<SegmentRun> Runs,
        LogOverview Logs
    );
}
