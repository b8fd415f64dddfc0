using Dr.Segments;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Logs;

namespace Dr.Sources.Volumes.Timelines;

/// <summary>Decides how much of each log of an application is still needed, and the backup that it starts from. Pure.</summary>
internal sealed class LogRetention(ApplicationTimeline timeline, RetentionContext context)
{
    private readonly LogWindows _windows = new(timeline);

    /// <summary>
    /// A chain is kept from the newest point that it continues and that is at least <c>keep</c> old, or else from its first backup. A
    /// chain that ended before then goes entirely.
    /// </summary>
    public KeptLog Keep(StoredLog log)
    {
        var chain = log.Chain;
        var oldest = OldestMomentOf(log);
        if (log.Confirmed.WrittenAt < oldest)
        {
            return new(chain) { IsExpired = true };
        }
        // If `keep` was raised, the segments of the older points are gone.
        var bases = _windows
            .BasesOf(chain)
            .Where(start => start.Backup is PointBackup && start.IsWithin(log.First))
            .ToList();
        if (bases.Find(start => start.Backup.CompletedAt <= oldest) is { } old)
        {
            return new(chain) { Base = (PointBackup)old.Backup, From = old.Server };
        }
        // A restore takes its keys and objects from a point before its moment.
        var earlier = timeline.Points.FirstOrDefault(point =>
            log.First.Number == 1 && point.CanBeBase && point.CompletedAt <= chain.Last.CoveredFrom
        );
        return new(chain)
        {
            Base = earlier ?? (PointBackup?)bases.LastOrDefault()?.Backup,
            FirstCapture = _windows.FirstCaptureOf(chain),
        };
    }

    // The last state of a replaced cluster includes what its databases have logged after its last point.
    private DateTimeOffset OldestMomentOf(StoredLog log) =>
        context
            .Clusters.Where(cluster => log.Chain.Until <= cluster.ReplacedAt)
            .Select(timeline.LastPointOf)
            .OfType<PointBackup>()
            .Select(point => point.CompletedAt)
            .Append(context.Now.AddSeconds(-log.Confirmed.KeepSeconds))
            .Min();
}

internal sealed record KeptLog(StoredChain Chain)
{
    /// <summary>Its moments are no longer offered.</summary>
    public bool IsExpired { get; init; }

    /// <summary>The backup from which its segments are needed; null for all of them.</summary>
    public StoredServer? From { get; init; }

    /// <summary>The point that they need; null if there is none.</summary>
    public PointBackup? Base { get; init; }

    /// <summary>Null unless the chain needs its first capture.</summary>
    public CaptureBackup? FirstCapture { get; init; }

    /// <summary>The first segment that a kept capture needs, whatever its age; null if none does.</summary>
    public long? FirstOfCaptures { get; private init; }

    /// <param name="replays">Of the kept captures.</param>
    public KeptLog Including(IEnumerable<LogSegments> replays) =>
        this with
        {
            FirstOfCaptures = replays
                .Where(replay => (replay.Stream, replay.Chain) == (Chain.Segments.Source, Chain.Segments.Id))
                .Min(replay => (long?)replay.First),
        };

    /// <summary>A replay needs the log after the backup's position. Readers of the coverage also need the segment with its moment.</summary>
    public bool Needs(SegmentHeader segment) =>
        segment.Number >= FirstOfCaptures
        || (
            !IsExpired
            && (From is null || LogFacts.EndOf(segment).IsAfter(From.LogEnd!) || segment.Until >= From.Moment)
        );
}
