using Microsoft.Extensions.Time.Testing;

namespace Dr.Testing;

/// <summary>A fake clock that skips short delays: it advances by the delay as soon as the code under test starts to wait.</summary>
public sealed class SkippingClock() : FakeTimeProvider(new DateTimeOffset(2026, 11, 22, 2, 0, 0, TimeSpan.Zero))
{
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = base.CreateTimer(callback, state, dueTime, period);
        // why: timers of two seconds or more are timeouts, and must not fire
        if (dueTime > TimeSpan.Zero && dueTime < TimeSpan.FromSeconds(2))
        {
            Advance(dueTime);
        }

        return timer;
    }
}
