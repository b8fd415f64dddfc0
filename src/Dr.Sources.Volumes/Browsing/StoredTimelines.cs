using Dr.Catalogs;
using Dr.Findings;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Protection;
using Dr.Retention;
using Dr.Segments;
using Dr.Signing;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Logs;
using Dr.Sources.Volumes.Timelines;
using Dr.Stores;

namespace Dr.Sources.Volumes.Browsing;

/// <summary>For each question, reads what the timelines need for it, and asks them.</summary>
internal sealed class StoredTimelines(
    EngineCatalog engines,
    IObjectReader store,
    StoreLayout layout,
    IReadOnlyList<TrustedKey> trusted
) : IApplicationTimelines
{
    // The changes of etcd are stored a little after a capture has ended.
    private static readonly TimeSpan s_toleratedLag = TimeSpan.FromMinutes(2);

    private readonly SegmentReader _segments = new(store, layout, trusted);

    public static ApplicationOverview Overview(
        IEnumerable<ApplicationTimeline> all,
        OverviewQuery query,
        EngineCatalog engines
    )
    {
        var timelines = all.Select(timeline => timeline.Until(query.Now)).ToList();
        var rows = timelines.ConvertAll(timeline => new ApplicationRow(timeline, query, engines));
        var retention = new RetentionContext(query.Listing, query.Policy, query.Now);
        var kept = rows.SelectMany(row => row.ListKept(retention)).OrderByDescending(state => state.Backup.Time);
        return new([.. rows.Select(row => row.Describe()).OfType<StoredApplication>()], [.. kept])
        {
            Restored =
            [
                .. query.Listing.Replaced.Where(cluster =>
                    cluster.IsAwaited && ClaimLives.IsRestored(cluster, timelines)
                ),
            ],
            Deleted =
            [
                .. rows.Select(row => row.FindDeleted(retention))
                    .OfType<DeletedApplication>()
                    .OrderByDescending(deleted => deleted.Backup.Time),
            ],
            Extra = [.. rows.SelectMany(row => row.ListExtra())],
            Findings = timelines.Find(timeline => timeline.Name == VolumeSnapshot.Unbound)?.Present?.Findings ?? [],
        };
    }

    public async Task<ApplicationOverview> ReadOverviewAsync(OverviewQuery query, CancellationToken cancellationToken)
    {
        var retention = new RetentionContext(query.Listing, query.Policy, query.Now);
        var timelines = await Reader(null)
            .ReadAsync(
                query.Listing,
                timeline =>
                    NeededCaptures
                        .ForEndedLives(timeline.Until(query.Now), retention)
                        .Concat(timeline.Captures.Take(query.IsPaced ? 1 : 0)),
                cancellationToken
            );
        return Overview(timelines, query, engines);
    }

    public async Task<LogOverview> ReadLogsAsync(
        CatalogListing listing,
        IReadOnlySet<string>? recipients,
        CancellationToken cancellationToken
    )
    {
        var index = await StreamIndex.ReadAsync(_segments, cancellationToken);
        var ends = (index?.Index?.Streams ?? []).Where(end => end.CoveredFrom is not null).ToList();
        var timelines = ends.Count == 0 ? [] : TimelineSet.Of(listing, [], []);
        var logs = await Task.WhenAll(ends.Select(CheckAsync));
        return new(index, [.. logs.Select(log => log.Damage).OfType<Finding>()], logs.Sum(log => log.Bytes));

        async Task<(Finding? Damage, long Bytes)> CheckAsync(StreamEnd end)
        {
            var windows = WindowsOf(timelines, end.Stream!);
            var chains = await _segments.ListSinceAsync(end.Stream!, windows.NeededSince(end), cancellationToken);
            var runs = await SegmentRun.ReadAsync(
                _segments,
                chains.Where(chain => chain.Id == end.Chain),
                recipients,
                cancellationToken
            );
            return (
                windows.FindObstacle(end, runs) is { } why ? Damaged(end, why) : null,
                windows.BytesToReplay(end, runs)
            );
        }
    }

    public async Task<RestorableMoments> ReadMomentsAsync(
        string application,
        OverviewQuery query,
        CancellationToken cancellationToken
    )
    {
        var (listing, policy, now) = query;
        var reader = Reader(application);
        var timeline = (await reader.ReadAsync(listing, NeededCaptures.OfferedAndNewest, cancellationToken))[0];
        var row = new ApplicationRow(timeline.Until(now), query, engines);
        var usable = listing.UsableSince();
        var chains = await _segments.ListSinceAsync(RestoreParts.Etcd, NewestTimeIn(listing), cancellationToken);
        var objects = CoveredWindow.Of(await SegmentRun.ReadAsync(_segments, chains, null, cancellationToken), usable);
        var withObjects = await OfferedBackups
            .CapturesIn(timeline)
            .ToAsyncEnumerable()
            .Where(HasObjectsAsync)
            .ToListAsync(cancellationToken);
        var hasLog = await NeededLogs.ListAsync(_segments, timeline.NeededLogs, cancellationToken);
        return new(
            new OfferedBackups(timeline, withObjects.Contains) { HasLog = hasLog }.List(),
            [
                .. objects.Select(window => window with { Source = RestoreParts.Objects, Stored = [] }),
                .. await ReadWindowsAsync(reader, () => Task.FromResult(listing), cancellationToken),
            ],
            [.. row.ListKept(new(listing, policy, now))]
        )
        {
            Newest = row.Describe(),
        };

        async ValueTask<bool> HasObjectsAsync(CaptureBackup capture, CancellationToken stop)
        {
            var time = capture.Time;
            if (objects.FirstOrDefault(window => window.From <= time && time <= window.Until) is not { } window)
            {
                return objects is [.., { Gap: null } open] && open.Until < time && now - open.Until < s_toleratedLag;
            }
            // While Dr was not connected, changes have no exact time. That takes requests, so only a backup by hand is checked.
            var chain = chains.First(chain => chain.Id == window.Chain);
            return capture.Entry.Kind != CaptureKind.Manual
                || await _segments.SeekAsync(chain, header => header.Until >= time, stop) is { Resumed: false };
        }
    }

    public Task<IReadOnlyList<CoveredWindow>> ReadWindowsAsync(
        Func<Task<CatalogListing>> list,
        CancellationToken cancellationToken
    ) => ReadWindowsAsync(Reader(null), list, cancellationToken);

    public async Task<ResolvedState> ResolveAsync(StateQuery query, CancellationToken cancellationToken)
    {
        var timelines = await Reader(null)
            .ReadAsync(query.Listing, timeline => new ClaimChoice(timeline, query).FindUnread(), cancellationToken);
        return new StateComposition(
            query.Point,
            timelines.ConvertAll(timeline => new ClaimChoice(timeline, query).Resolve())
        ).Compose();
    }

    public async Task<IReadOnlyList<AwaitedApplication>> ListAwaitedAsync(
        CatalogListing listing,
        CancellationToken cancellationToken
    )
    {
        var clusters = listing.Replaced.Where(cluster => cluster.IsAwaited).ToList();
        var timelines = clusters.Count == 0 ? [] : await Reader(null).ReadAsync(listing, Wanted, cancellationToken);
        return
        [
            .. from timeline in timelines
            from cluster in clusters
            where new ClaimLives(timeline).NotRestoredOf(cluster).Count > 0
            select new AwaitedApplication(
                timeline.Name,
                cluster,
                timeline.Points.Any(point =>
                    point.Id > cluster.LastPoint && point.Snapshots.Any(snapshot => !snapshot.IsStale)
                )
            ),
        ];

        // The newest capture, and the last one of each replaced cluster.
        IEnumerable<CaptureBackup> Wanted(ApplicationTimeline timeline) =>
            clusters
                .SelectMany(cluster =>
                    timeline
                        .Captures.Where(capture => !capture.HasFailed && capture.CompletedAt < cluster.ReplacedAt)
                        .SkipWhile(capture => capture.IsRead && capture.ClusterUid != cluster.Uid)
                        .Take(1)
                )
                .Concat(timeline.Captures.Take(1));
    }

    public async Task<ApplicationNeeds> FindNeedsAsync(
        RetentionPolicy policy,
        CatalogListing listing,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        var context = new RetentionContext(listing, policy, now);
        var timelines = await Reader(null)
            .ReadWithLogsAsync(
                listing,
                timeline =>
                    NeededCaptures
                        .ForEndedLives(timeline.Until(now), context)
                        .Concat(timeline.Captures.Where(capture => capture.Entry.Kind == CaptureKind.Manual)),
                cancellationToken
            );
        return ApplicationNeeds.Join(timelines.ConvertAll(timeline => new TimelineRetention(timeline, context).Needs));
    }

    public async Task<bool> HasBackupAtAsync(DateTimeOffset time, CancellationToken cancellationToken)
    {
        var timelines = await Reader(null).ReadAsync(new([], [], []), Running, cancellationToken);
        return timelines
            .SelectMany(Running)
            .Any(capture => capture.IsUsable && (capture.Time == time || capture.CompletedAt == time));

        IEnumerable<CaptureBackup> Running(ApplicationTimeline timeline) =>
            timeline.Captures.Where(capture =>
                !capture.HasFailed && capture.Since <= time && time <= capture.CompletedAt
            );
    }

    public async Task<DateTimeOffset?> FindLastCaptureAsync(CancellationToken cancellationToken) =>
        (await new CaptureLog(store, layout, []).ListAsync(null, cancellationToken)).Max(same =>
            (DateTimeOffset?)same.First().CompletedAt
        );

    private static DateTimeOffset NewestTimeIn(CatalogListing listing) =>
        listing.UsableSince().Select(point => point.Time).DefaultIfEmpty().Max();

    private static LogWindows WindowsOf(List<ApplicationTimeline> timelines, string stream)
    {
        var name = LogFacts.ApplicationOf(stream);
        return new(timelines.Find(timeline => timeline.Name == name) ?? new(name, [], []));
    }

    private TimelineReader Reader(string? application) => new(store, layout, trusted) { Application = application };

    private async Task<IReadOnlyList<CoveredWindow>> ReadWindowsAsync(
        TimelineReader reader,
        Func<Task<CatalogListing>> list,
        CancellationToken cancellationToken
    )
    {
        if (
            await StreamIndex.ReadAsync(_segments, cancellationToken) is not { Index: { } index }
            || await reader.ListStreamsAsync(cancellationToken) is not [_, ..] streams
        )
        {
            return [];
        }
        var listing = await list();
        var runs = new List<SegmentRun>();
        foreach (var stream in streams)
        {
            var chains = await _segments.ListSinceAsync(stream, NewestTimeIn(listing), cancellationToken);
            runs.AddRange(await SegmentRun.ReadAsync(_segments, chains, null, cancellationToken));
        }
        var starts = runs.Select(run => run.Last?.CoveredFrom).ToHashSet();
        var timelines = await reader.ReadAsync(
            listing,
            timeline => timeline.Captures.Where(capture => starts.Contains(capture.CompletedAt)),
            cancellationToken
        );
        return
        [
            .. runs.Select(run => WindowsOf(timelines, run.Chain.Source).WindowOf(run, index.Find(run.Chain.Source)))
                .OfType<CoveredWindow>()
                .OrderBy(window => window.Source, StringComparer.Ordinal)
                .ThenBy(window => window.From),
        ];
    }

    private Finding Damaged(StreamEnd end, string why) =>
        new(
            Severity.Warning,
            Codes.Continuous.Damaged,
            end.Subject,
            $"{end.Subject} may not be restorable beyond its last backup: {why}",
            $"take a new point with `dr-service backup {layout.Cluster}`"
        );
}
