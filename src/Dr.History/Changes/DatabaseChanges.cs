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

    /// <summary>One for each transaction, oldest first.</summary>
    internal static IEnumerable<HistoryEntry> EntriesOf(DatabaseEvents database) =>
        from found in database.Events
        group new HistoryChange(
            RestoreParts.Volumes,
            database.Claim,
            found.Kind == LogEventKind.Update ? ChangeType.Changed : ChangeType.Deleted,
            found.Time
        )
        {
            Operation = found.Kind,
            Table = found.Name,
            Rows = found.Rows,
            IsOfRows = found.Kind < LogEventKind.DropTable,
        } by found.Time into same
        select new HistoryEntry(same.Key, $"--at {RestoreMoment.Text(Before(same.Key))}", [.. same]);

    private static string Describe(HistoryChange change)
    {
        var rows = HumanText.Count(change.Rows ?? 0, "row");
        return change.Operation switch
        {
            LogEventKind.Update => $"UPDATE {change.Table} ({rows})",
            LogEventKind.Delete => $"DELETE FROM {change.Table} ({rows})",
            LogEventKind.Truncate => $"TRUNCATE {change.Table} (about {rows})",
            LogEventKind.DropTable => $"DROP TABLE {change.Table} (about {rows})",
            _ => $"DROP DATABASE {change.Table} (about {rows})",
        };
    }
}
