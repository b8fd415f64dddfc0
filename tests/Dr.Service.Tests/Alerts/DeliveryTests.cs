using Dr.Errors;
using Dr.Service.Work;

namespace Dr.Service.Tests.Alerts;

/// <summary>Channels that fail, and the heartbeat.</summary>
public sealed class DeliveryTests : IDisposable
{
    private readonly AlertFixture _fixture = new();

    [Fact]
    public async Task A_failing_channel_is_reported_through_the_other_and_later_receives_what_it_missed()
    {
        _fixture.Pager.IsBroken = true;
        await _fixture.GoodNightAsync();
        _fixture.End(JobKind.Backup, ErrorCode.Failed);
        await _fixture.PassAsync(3 * AlertFixture.Hour);

        Assert.Equal(["+work.backup-failed", "+alerts.channel-failing"], _fixture.Chat.Received);
        Assert.Contains(
            "pager is failing: the line is cut",
            _fixture.Chat.Notices[1].Alert.Message,
            StringComparison.Ordinal
        );

        _fixture.Pager.IsBroken = false;
        await _fixture.PassAsync(2 * AlertFixture.Hour);

        Assert.Equal(["+work.backup-failed"], _fixture.Pager.Received);
        Assert.Equal("-alerts.channel-failing", _fixture.Chat.Received.Last());
    }

    [Fact]
    public async Task A_reachable_chat_that_rejects_messages_counts_as_failing_until_it_accepts_one()
    {
        _fixture.Pager.IsRevoked = true;
        await _fixture.GoodNightAsync();
        _fixture.End(JobKind.Backup, ErrorCode.Failed);
        await _fixture.PassAsync(AlertFixture.Hour);
        _fixture.End(JobKind.Backup);
        await _fixture.PassAsync(AlertFixture.Day);

        Assert.Contains("+alerts.channel-failing", _fixture.Chat.Received);
        Assert.DoesNotContain("-alerts.channel-failing", _fixture.Chat.Received);

        _fixture.Pager.IsRevoked = false;
        _fixture.End(JobKind.Backup, ErrorCode.Failed);
        await _fixture.PassAsync(2 * AlertFixture.Hour);

        Assert.Contains("-alerts.channel-failing", _fixture.Chat.Received);
    }

    [Fact]
    public async Task Alerts_recorded_while_the_service_stopped_during_a_delivery_are_sent_after_the_restart()
    {
        await _fixture.GoodNightAsync();
        _fixture.End(JobKind.Backup, ErrorCode.Failed);
        await _fixture.PassAsync(TimeSpan.FromMinutes(15));
        _fixture.End(JobKind.Check, ErrorCode.Failed);

        await _fixture.RestartWithinTurnAsync();
        await _fixture.PassAsync(AlertFixture.Hour);

        Assert.Equal(["+work.backup-failed", "+work.check-failed"], _fixture.Chat.Received);
    }

    [Fact]
    public async Task A_cycle_that_begins_during_a_delivery_loses_no_alert()
    {
        await _fixture.GoodNightAsync();
        _fixture.End(JobKind.Backup, ErrorCode.Failed);
        await _fixture.PassAsync(TimeSpan.FromMinutes(15));
        using var end = new CancellationTokenSource();
        _fixture.Chat.IsSilent = true;
        var first = _fixture.Dispatcher.TurnAsync(end.Token);
        _fixture.Chat.IsSilent = false;

        _fixture.End(JobKind.Check, ErrorCode.Failed);
        var second = _fixture.Dispatcher.TurnAsync(CancellationToken.None);
        await end.CancelAsync();
        await Task.WhenAll(first, second);
        await _fixture.PassAsync(AlertFixture.Hour);

        Assert.Equal(["+work.backup-failed", "+work.check-failed"], _fixture.Chat.Received);
    }

    [Fact]
    public async Task The_heartbeat_is_sent_once_after_each_good_night_only()
    {
        await _fixture.GoodNightAsync();
        await _fixture.PassAsync(12 * AlertFixture.Hour);
        Assert.Equal(1, _fixture.Heartbeat.Beats);

        await _fixture.GoodNightAsync();
        _fixture.End(JobKind.Prove, ErrorCode.Failed);
        await _fixture.PassAsync(12 * AlertFixture.Hour);
        Assert.Equal(1, _fixture.Heartbeat.Beats);

        await _fixture.GoodNightAsync();
        await _fixture.PassAsync(12 * AlertFixture.Hour);
        Assert.Equal(2, _fixture.Heartbeat.Beats);
    }

    public void Dispose() => _fixture.Dispose();
}
