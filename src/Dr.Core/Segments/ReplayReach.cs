namespace Dr.Segments;

/// <summary>How far the stored changes of one source continue a point. Pure.</summary>
/// <param name="Last">The last segment that a replay reaches; null if none continues the point.</param>
/// <param name="Obstacle">Null if no later changes are stored.</param>
public sealed record ReplayReach(SegmentHeader? Last, ReplayObstacle? Obstacle)
{
    /// <param name="runs">Those of the source, oldest first.</param>
    public static ReplayReach Of(IReadOnlyList<SegmentRun> runs, ChainStart start)
    {
        var chain = start.ChainIn(runs.Select(run => run.Chain))?.Id;
        var run = runs.FirstOrDefault(run => run.Chain.Id == chain && run.Last is { } last && start.IsPassedBy(last));
        var reached =
            run is { First: { } first, Last: { } end } && start.IsCoveredFrom(first) && start.IsSameHistory(end)
                ? run
                : null;
        return new(reached?.Last, reached?.Obstacle ?? FindLater(runs, reached, start));
    }

    private static ReplayObstacle? FindLater(IReadOnlyList<SegmentRun> runs, SegmentRun? reached, ChainStart start) =>
        runs is not [.., var newest] || ReferenceEquals(newest, reached) ? null
        // A chain that has ended before the point is not needed.
        : newest.Last is { Gap: not null } ended && ended.ReadUntil < start.Point.CompletedAt ? null
        : newest.Obstacle
            ?? (
                newest.Last!.ReadUntil > start.Point.CompletedAt
                    ? new ReplayObstacle($"the later changes do not continue point {start.Point.Id}")
                    : null
            );
}
