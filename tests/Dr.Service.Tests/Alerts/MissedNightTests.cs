using Dr.Errors;
using Dr.Findings;
using Dr.Service.Work;

namespace Dr.Service.Tests.Alerts;

/// <summary>Nights that were missed, and made up for before anybody could say so.</summary>
public sealed class MissedNightTests : IDisposable
{
    private static readonly Finding s_late = new(Severity.Warning, "schedule.late", "production", "3 times passed");
    private readonly AlertLab _lab = new();

    [Fact]
    public async Task Nights_that_were_missed_in_silence_are_told_once_though_they_are_made_up_for()
    {
        await _lab.GoodNightAsync();
        _lab.End(WorkKind.Backup, null, s_late);
        await _lab.PassAsync(AlertLab.Day);
        Assert.Equal(["+schedule.late"], _lab.Chat.Heard);

        await _lab.GoodNightAsync();
        await _lab.PassAsync(AlertLab.Hour);
        Assert.Equal(["-schedule.late"], _lab.Chat.Heard.Skip(1));
    }

    [Fact]
    public async Task Whoever_heard_why_no_point_came_does_not_hear_that_none_came()
    {
        await _lab.GoodNightAsync();
        _lab.End(WorkKind.Backup, ErrorCode.Failed, s_late);
        await _lab.PassAsync(AlertLab.Hour);
        _lab.End(WorkKind.Backup, null, s_late);
        await _lab.PassAsync(AlertLab.Hour);
        Assert.Equal(["+work.backup-failed", "-work.backup-failed"], _lab.Chat.Heard);

        await _lab.PassWithoutStoreAsync(AlertLab.Hour);
        await _lab.PassAsync(TimeSpan.FromMinutes(5));
        _lab.End(WorkKind.Backup, null, s_late);
        await _lab.PassAsync(AlertLab.Hour);
        Assert.Equal(["+store.unreadable", "-store.unreadable"], _lab.Chat.Heard.Skip(2));
    }

    public void Dispose() => _lab.Dispose();
}
