using Dr.Errors;
using Dr.Findings;
using Dr.Service.Work;

namespace Dr.Service.Tests.Alerts;

/// <summary>Nights that were missed and caught up before an alert could be sent.</summary>
public sealed class MissedNightTests : IDisposable
{
    private static readonly Finding s_late = new(Severity.Warning, "schedule.late", "production", "3 times passed");
    private readonly AlertFixture _fixture = new();

    [Fact]
    public async Task Silently_missed_nights_alert_once_even_after_a_catch_up_backup()
    {
        await _fixture.GoodNightAsync();
        _fixture.End(JobKind.Backup, null, s_late);
        await _fixture.PassAsync(AlertFixture.Day);
        Assert.Equal(["+schedule.late"], _fixture.Chat.Received);

        await _fixture.GoodNightAsync();
        await _fixture.PassAsync(AlertFixture.Hour);
        Assert.Equal(["-schedule.late"], _fixture.Chat.Received.Skip(1));
    }

    [Fact]
    public async Task No_missed_backup_alert_is_sent_if_the_cause_was_already_reported()
    {
        await _fixture.GoodNightAsync();
        _fixture.End(JobKind.Backup, ErrorCode.Failed, s_late);
        await _fixture.PassAsync(AlertFixture.Hour);
        _fixture.End(JobKind.Backup, null, s_late);
        await _fixture.PassAsync(AlertFixture.Hour);
        Assert.Equal(["+work.backup-failed", "-work.backup-failed"], _fixture.Chat.Received);

        await _fixture.PassWithoutStoreAsync(AlertFixture.Hour);
        await _fixture.PassAsync(TimeSpan.FromMinutes(5));
        _fixture.End(JobKind.Backup, null, s_late);
        await _fixture.PassAsync(AlertFixture.Hour);
        Assert.Equal(["+store.unreadable", "-store.unreadable"], _fixture.Chat.Received.Skip(2));
    }

    public void Dispose() => _fixture.Dispose();
}
