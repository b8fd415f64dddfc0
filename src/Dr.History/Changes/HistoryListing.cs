using Dr.Errors;
using Dr.History.Browsing;
using Dr.Modules.Browsing;
using Dr.Modules.Topology;

namespace Dr.History.Changes;

/// <summary>Lists stored changes for <c>history</c>, grouped into bursts.</summary>
public sealed class HistoryListing(StoredHistory history)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(2);

    // Constant activity must not hide when one of its changes happened.
    private static readonly TimeSpan s_longestBurst = TimeSpan.FromSeconds(30);

    /// <summary>Whether Leases, Events and changes of a status are listed too.</summary>
    public bool WithRoutine { get; init; }

    /// <summary>Null for no patches.</summary>
    public ObjectPatches? Patches { get; init; }

    /// <param name="query">Null for objects, other keys of etcd, and tables.</param>
    /// <exception cref="DrException">The query matches nothing (<see cref="ErrorCode.Usage"/>).</exception>
    public async Task<HistoryReport> ListAsync(
        ItemPath? query,
        DateTimeOffset since,
        CancellationToken cancellationToken
    )
    {
        var until = new Dictionary<string, DateTimeOffset>();
        var changes = new List<HistoryChange>();
        var isKnown = query is not { Name.Length: > 0 };
        foreach (var each in query is null ? Everything() : [query])
        {
            await foreach (
                var (interval, found) in history.ReadAsync(
                    each,
                    since,
                    Patches is not null,
                    cancellationToken,
                    needsPresent: !isKnown
                )
            )
            {
                until.TryAdd(each?.Part ?? interval.Part, interval.Until);
                isKnown |= found.Present.Count + found.Changes.Count > 0;
                changes.InsertRange(0, found.Changes.Where(change => change.Time >= since));
            }
        }

        if (!isKnown)
        {
            throw await history.UnknownAsync(query!, since, cancellationToken);
        }

        var listed = changes.FindAll(change => WithRoutine || !change.IsRoutine);
        listed = Patches is null ? listed : await Patches.AddAsync(listed, cancellationToken);
        return new HistoryReport(since, until, Group(listed), changes.Count - listed.Count)
        {
            UnknownBefore = until
                .Keys.Where(part => history.StartOf(part) > since)
                .ToDictionary(part => part, history.StartOf),
        };
    }

    /// <summary>Pure.</summary>
    internal static List<HistoryEntry> Group(IEnumerable<HistoryChange> changes)
    {
        var entries = new List<HistoryEntry>();
        var open = new Dictionary<(string, string?, ChangeType, bool), List<HistoryChange>>();
        var previous = new Dictionary<string, DateTimeOffset?>();
        foreach (var change in changes.OrderBy(change => change.Time))
        {
            var key = (
                change.Part,
                change.IsOfRows ? $"{change.Name} {change.Cascade}" : change.Namespace,
                change.Change,
                change.IsCompared
            );
            // The deletion of a namespace starts an entry, so that the moment just before it is listed.
            var isSeparate =
                change.Statement is not null
                || (
                    change is { Change: ChangeType.Deleted, IsRoutine: false, IsCompared: false }
                    && change.Name == $"Namespace/{change.Namespace}"
                );
            if (
                isSeparate
                || !open.TryGetValue(key, out var burst)
                || burst[0].Statement is not null
                || change.Time - burst[^1].Time > s_pause
                || change.Time - burst[0].Time > s_longestBurst
            )
            {
                open[key] = burst = [];
                entries.Add(
                    new HistoryEntry(
                        change.Time,
                        change.Interval.Before(change, previous.GetValueOrDefault(change.Interval.Part)),
                        burst
                    )
                );
            }

            burst.Add(change);
            previous[change.Interval.Part] = change.Time;
        }

        return entries;
    }

    // If the store has neither, the first query reports that.
    private List<ItemPath?> Everything()
    {
        var others = history.OtherParts.Where(part => history.PointsWith(part).Count > 0).ToList();
        var hasKeys = history.PointsWith(history.SourceOf(RestoreParts.Objects)).Count > 0;
        return
        [
            .. hasKeys || others.Count == 0 ? [null] : Array.Empty<ItemPath?>(),
            .. others.Select(part => new ItemPath(part, "")),
        ];
    }
}
