namespace Dr.Retention;

/// <summary>Limits how many points an unattended prune may remove. Pure.</summary>
/// <remarks><c>last</c> is when the previous prune was due; null if a prune follows each new point.</remarks>
public static class PruneLimit
{
    // One new point makes at most seven others obsolete, and a prune follows each. More than that means a changed policy,
    // and the operator needs time to notice a typo.
    private const int Usual = 7;

    /// <summary>How long Dr warns about a large prune before it removes the first point.</summary>
    /// <value>3 days: a mistake made on Friday evening is seen on Monday.</value>
    public static TimeSpan Notice { get; } = TimeSpan.FromDays(3);

    /// <summary>How many points one prune may remove. A weekly prune may remove more, or it would never catch up.</summary>
    public static int Of(PrunePlan plan, DateTimeOffset? last) =>
        // Not by id: after a clock ran ahead, all ids are in the future.
        Usual + plan.Decisions.Count(decision => decision.StartedAt > last && decision.StartedAt <= plan.At);

    /// <summary>Whether the plan removes more points than new ones make obsolete.</summary>
    public static bool IsExceeded(PrunePlan plan, DateTimeOffset? last) => plan.PointsGoing > Of(plan, last);

    /// <summary>How many points may be removed now.</summary>
    /// <param name="reportedSince">When Dr first warned that the limit is exceeded; null if it is not.</param>
    public static int Now(PrunePlan plan, DateTimeOffset? last, DateTimeOffset? reportedSince) =>
        reportedSince + Notice > plan.At ? 0 : Of(plan, last);
}
