namespace Dr.Service.Alerts;

/// <summary>A time in which a cluster's part of the store could not be read.</summary>
/// <param name="Begun">When that was first seen.</param>
/// <param name="Ended">Null while it lasts.</param>
/// <param name="Reason">Why, and the next step.</param>
internal sealed record Outage(DateTimeOffset Begun, DateTimeOffset? Ended, string Reason, string Hint)
{
    // why: the store is looked at every five minutes, and after each piece of work; what failed shortly before the first look failed by it
    private static readonly TimeSpan s_betweenLooks = TimeSpan.FromMinutes(10);

    // why: backup and proof are made up for when the store is back; that takes some hours at most, and needs no alarm of its own
    public static readonly TimeSpan CatchingUp = TimeSpan.FromHours(6);

    public bool Explains(DateTimeOffset failure) =>
        failure >= Begun - s_betweenLooks && (Ended is null || (IsLong && failure <= Ended));

    /// <summary>Whether backups may be late by it. One look that failed made nothing late.</summary>
    public bool IsFelt(DateTimeOffset now) =>
        Ended is not { } ended
        // why the last: a clock that was ahead must not hide until then what is late
        || (IsLong && now < ended + CatchingUp && now > ended - s_betweenLooks);

    private bool IsLong => Ended is { } ended && ended - Begun >= s_betweenLooks;
}
