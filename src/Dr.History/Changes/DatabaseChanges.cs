using Dr.History.Browsing;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Wording;
using Dr.Modules.Browsing;
using Dr.Modules.Topology;
using Dr.Segments;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Logs;

namespace Dr.History.Changes;

/// <summary>The destructive transactions of the databases on volumes, as entries of a history. Pure.</summary>
public static class DatabaseChanges
{
    private const int MaxNames = 3;

    /// <summary>The state just before a transaction.</summary>
    public static DateTimeOffset Before(DateTimeOffset time) => time.AddMilliseconds(-1);

    /// <param name="changes">Of one database.</param>
    public static string Describe(IReadOnlyList<HistoryChange> changes)
    {
        var largest = changes
            .OrderByDescending(change => change.Operation)
            .ThenByDescending(change => change.Rows)
            .Take(MaxNames);
        return $"pvc/{changes[0].Name}: {string.Join(", ", largest.Select(Describe))}{(changes.Count > MaxNames ? $" and {changes.Count - MaxNames} more" : "")}";
    }

    /// <returns>The scope for <see cref="LogHistory.ReadAsync(string, DateTimeOffset, CancellationToken)"/>; null if the query has no databases.</returns>
    internal static string? ScopeOf(ItemPath? query) =>
        (query?.Part, query?.Name.Split('/')) switch
        {
            (null, _) => "",
            (RestoreParts.Volumes, [_] or [_, _]) => query!.Name,
            (RestoreParts.Objects, [var kind, var space]) when KubectlNames.Is(ApiTypes.Namespaces, kind) => space,
            (RestoreParts.Objects, [var kind, var space, var claim]) when KubectlNames.Is(ApiTypes.Claims, kind) =>
                $"{space}/{claim}",
            _ => null,
        };

    /// <summary>Of the events that recur it keeps only the first, with the number of the others.</summary>
    internal static IEnumerable<LogEvent> Fold(IReadOnlyList<LogEvent> events)
    {
        var groups = Recurrence.GroupsIn(events).ToList();
        return events
            .Except(groups.SelectMany(group => group))
            .Concat(groups.Select(group => group[0] with { Repeats = group.Count - 1 }));
    }

    /// <summary>One for each transaction.</summary>
    internal static IEnumerable<HistoryEntry> EntriesOf(string claim, IEnumerable<LogEvent> events) =>
        from found in events
        group new HistoryChange(
            RestoreParts.Volumes,
            claim,
            found.Kind == LogEventKind.Update ? ChangeType.Changed : ChangeType.Deleted,
            found.Time
        )
        {
            Operation = found.Kind,
            Table = found.Name,
            Rows = found.Kind == LogEventKind.DropColumn ? null : found.Rows,
            Column = found.Column,
            Transactions = found.Transactions,
            Repeats = found.Repeats,
            IsOfRows = found.Kind < LogEventKind.DropColumn,
        } by found.Time into same
        select new HistoryEntry(same.Key, $"--at {RestoreMoment.Text(Before(same.Key))}", [.. same]);

    private static string Describe(HistoryChange change)
    {
        var rows = HumanText.Count(change.Rows ?? 0, "row");
        rows += change.Transactions is { } count ? $" in {count} transactions" : "";
        // The server's statistics lag, and have 0 for a table whose rows they have not counted yet.
        var estimate = change.Rows > 0 ? $" (about {rows})" : "";
        var what = change.Operation switch
        {
            LogEventKind.Update => $"UPDATE {change.Table} ({rows})",
            LogEventKind.Delete => $"DELETE FROM {change.Table} ({rows})",
            LogEventKind.Truncate => $"TRUNCATE {change.Table}{estimate}",
            LogEventKind.DropColumn => $"ALTER TABLE {change.Table} DROP COLUMN {change.Column}",
            LogEventKind.DropTable => $"DROP TABLE {change.Table}{estimate}",
            _ => $"DROP DATABASE {change.Table}{estimate}",
        };
        return change.Repeats is { } repeats ? $"{what}, and {HumanText.Count(repeats, "time")} since" : what;
    }
}
