using Dr.Sources.MySql.Capture;
using Dr.Sources.MySql.Changes;
using Dr.Sources.MySql.Client;

namespace Dr.Sources.MySql.Tests.Changes;

/// <summary>Sequences of a replica's status that take minutes or an exact timing on real servers.</summary>
public sealed class ChannelProgressTests
{
    private static readonly DateTimeOffset s_start = new(2026, 11, 22, 2, 0, 0, TimeSpan.Zero);
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(61);

    private readonly ChannelProgress _progress = new(s_start);

    [Theory]
    [InlineData(true, 32)]
    [InlineData(false, 61)]
    public void An_idle_primary_with_the_default_settings_never_lags_enough_for_an_alert(
        bool seesHeartbeats,
        int maxLag
    )
    {
        for (var second = 0; second < 600; second++)
        {
            Observe(second, heartbeats: seesHeartbeats ? second / 30 : null);
            _progress.ConfirmIdle(s_timeout);

            Assert.InRange(_progress.Confirmed, At(second - maxLag), At(second));
            Assert.Null(_progress.Problem);
        }
    }

    [Fact]
    public void A_heartbeat_that_was_held_up_with_later_transactions_confirms_nothing()
    {
        Observe(20, heartbeats: 0);
        Observe(20.2, heartbeats: 1);
        Observe(20.4, heartbeats: 1, received: 200, applied: 200);
        Observe(22, heartbeats: 1, received: 200, applied: 200);

        Assert.Equal(s_start, _progress.Confirmed);
    }

    [Fact]
    public void A_heartbeat_counts_when_all_before_it_is_applied_also_if_more_has_arrived()
    {
        Observe(10, heartbeats: 0, received: 200);
        Observe(11, heartbeats: 1, received: 200);
        Observe(12, heartbeats: 1, received: 200);
        Assert.Equal(s_start, _progress.Confirmed);

        Observe(50, heartbeats: 1, received: 300, applied: 200);

        Assert.Equal(At(10), _progress.Confirmed);
    }

    [Fact]
    public void A_backlog_that_arrives_slowly_is_a_lag_although_the_replica_reports_none()
    {
        for (var second = 0; second <= 200; second++)
        {
            Observe(second, heartbeats: 0, received: 100 + second, applied: 100 + second);
            _progress.Read(At(second / 10), At(second));
            _progress.ConfirmIdle(s_timeout);
        }

        Assert.Equal(At(20), _progress.Confirmed);
        Assert.NotNull(_progress.Problem);
    }

    [Fact]
    public void A_primary_that_sends_only_what_the_replica_skips_is_confirmed_after_the_timeout()
    {
        for (var second = 0; second <= 200; second++)
        {
            Observe(second, heartbeats: 0, received: 100 + second, applied: 100 + second);
            _progress.ConfirmIdle(s_timeout);
        }

        Assert.Equal(At(200) - s_timeout, _progress.Confirmed);
        Assert.Null(_progress.Problem);
    }

    [Fact]
    public void A_primary_whose_clock_is_ahead_does_not_confirm_the_future()
    {
        Observe(5, heartbeats: 0);

        _progress.Read(At(3600), At(5));

        Assert.Equal(At(5), _progress.Confirmed);
    }

    private static DateTimeOffset At(double second) => s_start.AddSeconds(second);

    private void Observe(double second, long? heartbeats, long received = 100, long applied = 100)
    {
        var status = new Dictionary<string, string?>
        {
            ["Replica_IO_Running"] = "Yes",
            ["Replica_SQL_Running"] = "Yes",
            ["Seconds_Behind_Source"] = "0",
            ["Source_Log_File"] = "binlog.000001",
            ["Relay_Source_Log_File"] = "binlog.000001",
            ["Read_Source_Log_Pos"] = $"{received}",
            ["Exec_Source_Log_Pos"] = $"{applied}",
        };
        _progress.Observe(new ReplicaChannel(new SqlRow([.. status.Keys], [.. status.Values]), heartbeats), At(second));
    }
}
