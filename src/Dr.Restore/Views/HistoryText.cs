using System.Globalization;
using Dr.History.Changes;
using Dr.Infrastructure.Wording;
using Dr.Modules.Browsing;

namespace Dr.Restore.Views;

/// <summary>Renders a history as lines. The changes are last, because they may be long.</summary>
internal static class HistoryText
{
    private const int MaxNames = 3;
    private const int MaxStatement = 200;

    /// <param name="isDetailed">Whether each change of an entry gets a line, with its patch.</param>
    public static IEnumerable<string> Lines(HistoryReport report, bool isDetailed, TimeZoneInfo zone)
    {
        string Time(DateTimeOffset time) =>
            TimeZoneInfo.ConvertTime(time, zone).ToString("yyyy-MM-dd HH:mm:ss zzz", CultureInfo.InvariantCulture);

        if (report.Entries.Count > 0)
        {
            yield return $"{"TIME", -26}  {"THE STATE JUST BEFORE", -30}  CHANGES";
        }

        foreach (var entry in report.Entries)
        {
            yield return $"{Time(entry.Time)}  {entry.Before, -30}  {Describe(entry)}{(entry.Changes[0].IsCompared ? " (at some time before this point)" : "")}";
            if (!isDetailed)
            {
                continue;
            }

            foreach (var change in entry.Changes)
            {
                string[] lines =
                    change.Patch?.TrimEnd('\n').Split('\n')
                    ?? (entry.Changes.Count > 1 ? [$"  {Describe([change])}"] : []);
                foreach (var line in lines)
                {
                    yield return line;
                }
            }
        }

        foreach (var (part, start) in report.UnknownBefore)
        {
            yield return $"changes of {part} before {Time(start)} are not known: no usable point that this machine opens is older";
        }

        foreach (var (claim, start) in report.UnbrokenSince)
        {
            yield return $"transactions of {claim} before {Time(start)} may be missing: its log begins or has a gap there";
        }

        yield return $"{HumanText.Count(report.Entries.Sum(entry => (long)entry.Changes.Count), "change")} since {Time(report.Since)}"
            + (report.Hidden > 0 ? $", and {report.Hidden} more with --all" : "")
            + $"; stored: {string.Join(", ", report.Until.Select(part => $"{part.Key} up to {Time(part.Value)}"))}";
    }

    private static string Describe(HistoryEntry entry)
    {
        if (entry.Rollback is { } rollback)
        {
            return rollback.Describe();
        }

        if (entry.Helm is not { } helm)
        {
            return Describe(entry.Changes);
        }

        var command = helm.Command == HelmCommand.UpgradeOrRollback ? "upgrade or rollback" : helm.Command.Word();
        var revisions = string.Join(" to ", new[] { helm.From, helm.To }.OfType<int>());
        var status = helm.Status is null or "deployed" ? "" : $" ({helm.Status})";
        var objects = entry
            .Changes.Where(change => !change.IsOfHelm)
            .GroupBy(change => change.Change)
            .Select(changes => Describe([.. changes]))
            .DefaultIfEmpty("no object changed");
        return $"helm {command} {helm.Release}, revision {revisions}{status}: {string.Join("; ", objects)}";
    }

    private static string Describe(IReadOnlyList<HistoryChange> changes)
    {
        var first = changes[0];
        if (first.Operation is not null)
        {
            return DatabaseChanges.Describe(changes);
        }

        if (first.Statement is { } statement)
        {
            var text = string.Join(' ', statement.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
            return $"{first.Part}:{first.Name}: {(text.Length > MaxStatement ? $"{text[..MaxStatement]}…" : text)}";
        }

        if (first.Cascade is { } parent)
        {
            return $"{first.Part}:{first.Name}: rows may have been deleted by cascade from {parent}";
        }

        if (first.IsOfRows)
        {
            var rows = changes.All(change => change.Rows is not null)
                ? HumanText.Count(changes.Sum(change => change.Rows!.Value), "row")
                : "rows";
            var verb = first.Change switch
            {
                ChangeType.Created => "inserted",
                ChangeType.Changed => "updated",
                _ => "deleted",
            };
            return $"{first.Part}:{first.Name}: {rows} {verb}{(changes.Count > 1 ? $" in {changes.Count} transactions" : "")}";
        }

        var names = changes
            .Select(change => $"{change.Part}:{change.Name}{(change.IsUndecoded ? " (not decoded)" : "")}")
            .Distinct()
            .ToList();
        return $"{first.Change.Word()} {string.Join(", ", names.Take(MaxNames))}"
            + (
                names.Count > MaxNames ? $" and {names.Count - MaxNames} more"
                : names.Count == 1 && changes.Count > 1 ? $", {changes.Count} times"
                : ""
            );
    }
}
