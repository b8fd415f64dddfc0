namespace Dr.Sources.MySql.Tests.Recovery;

/// <summary>A clock on which a minute lasts a second, to shorten long waits. The time of day is real.</summary>
internal sealed class HastyClock : TimeProvider
{
    private const int Haste = 60;

    public override long GetTimestamp() => System.GetTimestamp() * Haste;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        System.CreateTimer(callback, state, Hastened(dueTime), Hastened(period));

    private static TimeSpan Hastened(TimeSpan time) => time == Timeout.InfiniteTimeSpan ? time : time / Haste;
}
