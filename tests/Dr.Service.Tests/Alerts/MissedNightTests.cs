using Dr.Errors;
using Dr.Findings;
using Dr.Service.Work;

namespace Dr.Service.Tests.Alerts;

/// <summary>Nights that were missed and caught up before an alert could be sent.</summary>
public sealed class MissedNightTests : IDisposable
{
    private static readonly Finding s_late = new(Severity.Warning, "schedule.late", "production", "3 times passed");
    private readonly AlertLab _lab = new();

    [Fact]
    public async Task Silently_missed_nights_alert_once_even_after_a_catch_up_backup()
    {
        await _lab.GoodNightAsync();
        _lab.End(WorkKind.Backup, null, s_late);
        await _lab.PassAsync(AlertLab.Day);
        Assert.Equal(["+schedule.late"], _lab.Chat.Received);

        await _lab.GoodNightAsync();
        await _lab.PassAsync(AlertLab.Hour);
        Assert.Equal(["-schedule.late"], _lab.Chat.Received.Skip(1));
    }

    [Fact]
    public async Task No_missed_backup_alert_is_sent_if_the_cause_was_already_reported()
    {
        await _lab.GoodNightAsync();
        _lab.End(WorkKind.Backup, ErrorCode.Failed, s_late);
        await _lab.PassAsync(AlertLab.Hour);
        _lab.End(WorkKind.Backup, null, s_late);
        await _lab.PassAsync(AlertLab.Hour);
        Assert.Equal(["+work.backup-failed", "-work.backup-failed"], _lab.Chat.Received);

        await _lab.PassWithoutStoreAsync(AlertLab.Hour);
        await _lab.PassAsync(TimeSpan.FromMinutes(5));
        _lab.End(WorkKind.Backup, null, s_late);
        await _lab.PassAsync(AlertLab.Hour);
        Assert.Equal(["+store.unreadable", "-store.unreadable"], _lab.Chat.Received.Skip(2));
    }

    public void Dispose() => _lab.Dispose();
}
