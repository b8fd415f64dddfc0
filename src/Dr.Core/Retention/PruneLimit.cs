namespace Dr.Retention;

/// <summary>How many points a prune may take that nobody watches. Pure.</summary>
/// <remarks>In all of it <c>last</c> is when the prune before this one fell due; null where each new point is followed by one.</remarks>
public static class PruneLimit
{
    // One new point makes seven others superfluous at most, and each is followed by a prune. More at once is a policy that was changed,
    // and somebody may still notice a slip of the pen.
    private const int Usual = 7;

    /// <summary>For how long people are told of many points before the first one goes.</summary>
    /// <value>3 days: what slipped in on a Friday evening is seen on Monday.</value>
    public static TimeSpan Notice { get; } = TimeSpan.FromDays(3);

    /// <summary>How many go at a time: more for a prune that comes once a week, or it would never catch up.</summary>
    public static int Of(PrunePlan plan, DateTimeOffset? last) =>
        // why not by the id: after a clock that ran ahead all of them lie in the future
        Usual + plan.Decisions.Count(decision => decision.StartedAt > last && decision.StartedAt <= plan.At);

    /// <summary>Whether more are to go than new points make superfluous.</summary>
    public static bool IsExceeded(PrunePlan plan, DateTimeOffset? last) => plan.PointsGoing > Of(plan, last);

    /// <summary>How many may go now.</summary>
    /// <param name="toldSince">Since when people are told that the limit is exceeded; null where it is not.</param>
    public static int Now(PrunePlan plan, DateTimeOffset? last, DateTimeOffset? toldSince) =>
        toldSince + Notice > plan.At ? 0 : Of(plan, last);
}
