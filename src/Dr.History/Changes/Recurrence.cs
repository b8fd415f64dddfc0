using Dr.Sources.Volumes.Format;

namespace Dr.History.Changes;

/// <summary>Finds the events of a database that are routine, such as those of a job queue or a nightly purge. Pure.</summary>
internal static class Recurrence
{
    private const int Often = 5;

    // A mistake in a table that has routine deletions too is much larger than those.
    private const int Factor = 10;

    // A mistake may consist of many statements too.
    private static readonly TimeSpan s_shortestRoutine = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan s_day = TimeSpan.FromDays(1);
    private static readonly TimeSpan s_tolerance = TimeSpan.FromHours(1);

    /// <summary>This much history before an event shows whether it recurs daily.</summary>
    public static TimeSpan Context => s_day + s_tolerance;

    /// <param name="events">Oldest first.</param>
    /// <returns>Those that recur, and cannot be the parts of one mistake.</returns>
    public static IEnumerable<LogEvent> RoutineAmong(IEnumerable<LogEvent> events) =>
        GroupsIn(events)
            .Where(group =>
                IsDaily(group) || (group[^1].Time - group[0].Time >= s_shortestRoutine && !IsDraining(group))
            )
            .SelectMany(group => group);

    /// <param name="events">Oldest first.</param>
    /// <returns>The events that recur, in groups of similar ones.</returns>
    public static IEnumerable<List<LogEvent>> GroupsIn(IEnumerable<LogEvent> events) =>
        events
            .GroupBy(found => (found.Kind, found.Name, found.Column, found.IsTotal, IsSeries: found.Transactions > 1))
            .Select(WithoutLargest)
            .Where(similar => similar.Count >= Often || IsDaily(similar));

    private static List<LogEvent> WithoutLargest(IEnumerable<LogEvent> events)
    {
        var sizes = events.Select(found => found.Rows).Order().ToList();
        var median = Math.Max(1, sizes[(sizes.Count - 1) / 2]);
        return [.. events.Where(found => found.Rows < Factor * median)];
    }

    // The table of a queue or a purge fills up again.
    private static bool IsDraining(List<LogEvent> events) =>
        2 * (events[0].RowsLeft + events[0].Rows - events[^1].RowsLeft) > events.Sum(found => found.Rows);

    // The first condition keeps it from comparing all pairs of a busy queue.
    private static bool IsDaily(List<LogEvent> events) =>
        events[^1].Time - events[0].Time >= s_day - s_tolerance
        && events.Exists(earlier =>
            events.Exists(later => (later.Time - earlier.Time - s_day).Duration() <= s_tolerance)
        );
}
