using Dr.Errors;
using Dr.Service.Work;

namespace Dr.Service.Tests.Alerts;

/// <summary>Channels that fail, and the heartbeat.</summary>
public sealed class DeliveryTests : IDisposable
{
    private readonly AlertLab _lab = new();

    [Fact]
    public async Task A_failing_channel_is_reported_through_the_other_and_later_receives_what_it_missed()
    {
        _lab.Pager.IsBroken = true;
        await _lab.GoodNightAsync();
        _lab.End(WorkKind.Backup, ErrorCode.Failed);
        await _lab.PassAsync(3 * AlertLab.Hour);

        Assert.Equal(["+work.backup-failed", "+alerts.channel-failing"], _lab.Chat.Received);
        Assert.Contains(
            "pager is failing: the line is cut",
            _lab.Chat.Notices[1].Alert.Message,
            StringComparison.Ordinal
        );

        _lab.Pager.IsBroken = false;
        await _lab.PassAsync(2 * AlertLab.Hour);

        Assert.Equal(["+work.backup-failed"], _lab.Pager.Received);
        Assert.Equal("-alerts.channel-failing", _lab.Chat.Received.Last());
    }

    [Fact]
    public async Task A_reachable_chat_that_rejects_messages_counts_as_failing_until_it_accepts_one()
    {
        _lab.Pager.IsRevoked = true;
        await _lab.GoodNightAsync();
        _lab.End(WorkKind.Backup, ErrorCode.Failed);
        await _lab.PassAsync(AlertLab.Hour);
        _lab.End(WorkKind.Backup);
        await _lab.PassAsync(AlertLab.Day);

        Assert.DoesNotContain("-alerts.channel-failing", _lab.Chat.Received);
    }

    [Fact]
    public async Task Alerts_recorded_while_the_service_stopped_during_a_delivery_are_sent_after_the_restart()
    {
        await _lab.GoodNightAsync();
        _lab.End(WorkKind.Backup, ErrorCode.Failed);
        await _lab.PassAsync(TimeSpan.FromMinutes(15));
        _lab.End(WorkKind.Check, ErrorCode.Failed);

        await _lab.RestartWithinTurnAsync();
        await _lab.PassAsync(AlertLab.Hour);

        Assert.Equal(["+work.backup-failed", "+work.check-failed"], _lab.Chat.Received);
    }

    [Fact]
    public async Task The_heartbeat_is_sent_once_after_each_good_night_only()
    {
        await _lab.GoodNightAsync();
        await _lab.PassAsync(12 * AlertLab.Hour);
        Assert.Equal(1, _lab.Heartbeat.Beats);

        await _lab.GoodNightAsync();
        _lab.End(WorkKind.Prove, ErrorCode.Failed);
        await _lab.PassAsync(12 * AlertLab.Hour);
        Assert.Equal(1, _lab.Heartbeat.Beats);

        await _lab.GoodNightAsync();
        await _lab.PassAsync(12 * AlertLab.Hour);
        Assert.Equal(2, _lab.Heartbeat.Beats);
    }

    public void Dispose() => _lab.Dispose();
}
