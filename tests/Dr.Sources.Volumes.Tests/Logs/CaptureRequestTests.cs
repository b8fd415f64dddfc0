using Dr.Sources.Volumes.Following;
using Microsoft.Extensions.Time.Testing;

namespace Dr.Sources.Volumes.Tests.Logs;

/// <summary>When a gap in a log starts a backup.</summary>
public sealed class CaptureRequestTests
{
    private const int Hour = 3600;
    private readonly FakeTimeProvider _clock = new();
    private readonly CaptureRequests _requests;
    private readonly List<int> _queuedAt = [];
    private int _duration;

    public CaptureRequestTests() => _requests = new(_clock, TryEnqueue);

    private int Now => (int)(_clock.GetUtcNow() - _clock.Start).TotalSeconds;

    private IEnumerable<int> Intervals => _queuedAt.Zip(_queuedAt.Skip(1), (before, next) => next - before);

    [Fact]
    public void A_backup_that_keeps_failing_is_requested_less_often_but_every_hour()
    {
        KeepRequesting(4 * Hour);

        Assert.Equal([10, 20, 40, 80, 160, 320, 640, 1280, 2560, Hour, Hour], Intervals);
    }

    [Fact]
    public void A_long_backup_does_not_delay_the_next_one()
    {
        _duration = Hour / 2;

        KeepRequesting(_duration + 1);

        Assert.Equal([0, _duration], _queuedAt);
    }

    [Fact]
    public void A_long_backup_that_keeps_failing_does_not_run_all_the_time()
    {
        _duration = 600;

        KeepRequesting(6 * Hour);

        Assert.Equal(Hour, Intervals.Last());
    }

    [Fact]
    public void A_gap_after_a_quiet_day_has_the_shortest_wait()
    {
        KeepRequesting(4 * Hour);
        _clock.Advance(TimeSpan.FromDays(1));

        KeepRequesting(11);

        Assert.Equal(10, Intervals.Last());
    }

    private void KeepRequesting(int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            _requests.RequestIfDue();
            _clock.Advance(TimeSpan.FromSeconds(1));
        }
    }

    private bool TryEnqueue()
    {
        if (_queuedAt is [.., var last] && Now < last + _duration)
        {
            return false;
        }

        _queuedAt.Add(Now);
        return true;
    }
}
