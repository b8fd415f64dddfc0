using Dr.Errors;
using Dr.History.Browsing;
using Dr.Modules.Browsing;
using Dr.Modules.Topology;
using Dr.Protection;

namespace Dr.History.Changes;

/// <summary>Lists stored changes for <c>history</c>, grouped into bursts.</summary>
public sealed class HistoryListing(StoredHistory history)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(2);

    // Constant activity must not hide when one of its changes happened.
    private static readonly TimeSpan s_longestBurst = TimeSpan.FromSeconds(30);

    /// <summary>Whether Leases, Events, changes of a status, those of controllers and recurring transactions are listed too.</summary>
    public bool WithRoutine { get; init; }

    /// <summary>The changes of each are one entry.</summary>
    public IReadOnlyList<RollbackRecord> Rollbacks { get; init; } = [];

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
        var databases =
            DatabaseChanges.ScopeOf(query) is { } scope && history.PointsWith(RestoreParts.Volumes).Count > 0
                ? await history.Logs.ReadAsync(scope, since, cancellationToken)
                : [];
        var transactions = databases
            .SelectMany(database =>
                DatabaseChanges.EntriesOf(
                    database.Claim,
                    WithRoutine ? database.Events : DatabaseChanges.Fold(database.Events)
                )
            )
            .ToList();
        var hasOthers =
            databases.Count == 0
            || history.PointsWith(history.SourceOf(query?.Part ?? RestoreParts.Objects)).Count > 0
            || (query is null && Everything() is not [null]);
        var report = hasOthers
            ? await ListPartsAsync(query, since, cancellationToken)
            : new(since, new Dictionary<string, DateTimeOffset>(), [], 0);
        var byClaim = databases
            .GroupBy(database => $"pvc/{database.Claim}")
            .Select(same => (same.Key, Newest: same.MaxBy(database => database.Until)!))
            .ToList();
        return report with
        {
            Entries = [.. report.Entries.Concat(transactions).OrderBy(entry => entry.Time)],
            Hidden = report.Hidden + transactions.Sum(entry => entry.Changes.Sum(change => change.Repeats ?? 0)),
            Until = report
                .Until.Concat(byClaim.ToDictionary(pair => pair.Key, pair => pair.Newest.Until))
                .ToDictionary(),
            UnbrokenSince = byClaim
                .Where(pair => pair.Newest.UnbrokenSince > since)
                .ToDictionary(pair => pair.Key, pair => pair.Newest.UnbrokenSince),
        };
    }

    private async Task<HistoryReport> ListPartsAsync(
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

        var listed = WithRoutine ? changes : [.. ControllerChanges.Except(changes)];
        listed = Patches is null ? listed : await Patches.AddAsync(listed, cancellationToken);
        return new HistoryReport(since, until, Group(listed, Rollbacks), changes.Count - listed.Count)
        {
            UnknownBefore = until
                .Keys.Where(part => history.StartOf(part) > since)
                .ToDictionary(part => part, history.StartOf),
        };
    }

    /// <summary>Pure.</summary>
    internal static List<HistoryEntry> Group(
        IEnumerable<HistoryChange> changes,
        params IReadOnlyList<RollbackRecord> rollbacks
    )
    {
        var entries = new List<HistoryEntry>();
        var open = new Dictionary<(string, string?, ChangeType, bool), List<HistoryChange>>();
        var previous = new Dictionary<string, DateTimeOffset?>();
        var ordered = changes.OrderBy(change => change.Time).ToList();
        var commands = CommandsOf(ordered, rollbacks);
        var started = new Dictionary<object, List<HistoryChange>>(ReferenceEqualityComparer.Instance);
        foreach (var change in ordered)
        {
            var key = (
                change.Part,
                change.IsOfRows ? $"{change.Name} {change.Cascade}" : change.Namespace,
                change.Change,
                change.IsCompared
            );
            List<HistoryChange>? burst;
            if (commands.TryGetValue(change, out var command))
            {
                started[command] = burst = started.GetValueOrDefault(command) ?? Start(change, command);
            }
            else if (!open.TryGetValue(key, out burst) || !Continues(burst, change))
            {
                open[key] = burst = Start(change, null);
            }

            burst.Add(change);
            previous[change.Interval.Part] = change.Time;
        }

        return entries;

        List<HistoryChange> Start(HistoryChange first, object? command)
        {
            List<HistoryChange> burst = [];
            var before = first.Interval.Before(first, previous.GetValueOrDefault(first.Interval.Part));
            entries.Add(
                new(first.Time, before, burst) { Helm = command as HelmOperation, Rollback = command as RollbackRecord }
            );
            return burst;
        }
    }

    /// <returns>A <see cref="RollbackRecord"/> or a <see cref="HelmOperation"/> for each change that one of them has made.</returns>
    private static Dictionary<HistoryChange, object> CommandsOf(
        List<HistoryChange> changes,
        IReadOnlyList<RollbackRecord> rollbacks
    )
    {
        var commands = new Dictionary<HistoryChange, object>(ReferenceEqualityComparer.Instance);
        foreach (var change in changes)
        {
            // The newest comes first, and the stop of an undo may follow a rollback at once.
            if (rollbacks.FirstOrDefault(rollback => IsMadeBy(change, rollback)) is { } rollback)
            {
                commands[change] = rollback;
            }
        }

        foreach (
            var (operation, own) in ReleaseHistory.Find(changes.Where(change => !commands.ContainsKey(change)).ToList())
        )
        {
            own.ForEach(change => commands.TryAdd(change, operation));
        }

        return commands;
    }

    // A deletion and an encrypted object do not show their author. A change gets its time when it arrives.
    private static bool IsMadeBy(HistoryChange change, RollbackRecord rollback) =>
        change is { Part: RestoreParts.Objects, IsCompared: false }
        && (change.Origin.IsRestored || change.Origin.IsEncrypted || change.Change == ChangeType.Deleted)
        && (change.Namespace == rollback.Application || change.Origin.Release?.Split('/')[0] == rollback.Application)
        && rollback.Changes.Any(period => period.From <= change.Time && change.Time <= period.Until + s_pause);

    // The deletion of a namespace starts an entry, so that the moment just before it is listed.
    private static bool Continues(List<HistoryChange> burst, HistoryChange change) =>
        change is { Statement: null, IsNamespaceDeletion: false }
        && burst[0].Statement is null
        && change.Time - burst[^1].Time <= s_pause
        && change.Time - burst[0].Time <= s_longestBurst;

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
