using Dr.Errors;
using Dr.Findings;
using Dr.Runs;
using Dr.Service.Alerts;
using Dr.Service.Work;

namespace Dr.Service.Tests.Alerts;

/// <summary>Real problems raise an alert, and there are no false alarms.</summary>
public sealed class AlertDispatcherTests : IDisposable
{
    private readonly AlertLab _lab = new();

    [Fact]
    public async Task A_backup_that_succeeds_on_retry_does_not_alert_and_one_that_fails_again_alerts_once()
    {
        await _lab.GoodNightAsync();
        _lab.End(WorkKind.Backup, ErrorCode.Failed);
        await _lab.PassAsync(TimeSpan.FromMinutes(10));
        _lab.End(WorkKind.Backup);
        await _lab.PassAsync(AlertLab.Hour);

        Assert.Empty(_lab.Chat.Received);

        _lab.End(WorkKind.Backup, ErrorCode.Failed);
        await _lab.PassAsync(AlertLab.Hour);
        _lab.End(WorkKind.Backup, ErrorCode.Failed);
        await _lab.PassAsync(AlertLab.Hour);

        var notice = Assert.Single(_lab.Chat.Notices);
        Assert.Equal(
            ("work.backup-failed", "production", Severity.Critical),
            (notice.Alert.Code, notice.Alert.Subject, notice.Alert.Severity)
        );
    }

    [Fact]
    public async Task A_backup_that_fails_after_committing_its_point_does_not_alert()
    {
        await _lab.GoodNightAsync();
        await _lab.FailBehindPointAsync();
        await _lab.PassAsync(AlertLab.Hour);

        Assert.Empty(_lab.Chat.Received);
    }

    [Fact]
    public async Task A_job_without_progress_alerts_until_it_progresses_or_ends()
    {
        await _lab.GoodNightAsync();
        var backup = _lab.Begin();
        await _lab.PassAsync(AlertLab.Hour);
        Assert.Equal(["+work.backup-silent"], _lab.Chat.Received);

        _lab.Dispatcher.Progressed(backup, new RunEvent("etcd/snapshot.db", RunEventKind.Progressed, "", 1));
        await _lab.PassAsync(AlertLab.Hour);
        Assert.Equal(["-work.backup-silent", "+work.backup-silent"], _lab.Chat.Received.Skip(1));

        _lab.Dispatcher.Ended(new WorkOutcome(backup, backup.DueAt, backup.DueAt, new WorkResult(null, "done")));
        await _lab.PassAsync(AlertLab.Hour);
        Assert.Equal(["-work.backup-silent"], _lab.Chat.Received.Skip(3));
    }

    [Theory]
    [InlineData(2, 45)]
    [InlineData(50, 65)]
    public async Task A_proof_that_hangs_at_a_quarter_past_two_alerts_at_three_unless_restores_take_longer(
        int restoreMinutes,
        int reportedAfter
    )
    {
        await _lab.GoodNightAsync(restore: TimeSpan.FromMinutes(restoreMinutes));
        _lab.Begin(WorkKind.Prove);
        await _lab.PassAsync(TimeSpan.FromMinutes(reportedAfter));
        Assert.Empty(_lab.Chat.Received);

        await _lab.PassAsync(TimeSpan.FromMinutes(5));
        Assert.Equal(["+work.prove-silent"], _lab.Chat.Received);
    }

    [Fact]
    public async Task An_alert_about_the_service_itself_stays_open_until_it_is_resolved_or_the_service_restarts()
    {
        await _lab.GoodNightAsync();
        _lab.Dispatcher.Found(new Alert(Severity.Warning, "work.database-away", "", "the schedule cannot be used"));
        await _lab.PassAsync(AlertLab.Hour);
        _lab.Dispatcher.Over("work.database-away");
        await _lab.PassAsync(AlertLab.Hour);
        Assert.Equal(["+work.database-away", "-work.database-away"], _lab.Chat.Received);

        _lab.Dispatcher.Found(new Alert(Severity.Warning, "work.configuration-refused", "", "dr.yaml has a mistake"));
        await _lab.PassAsync(AlertLab.Hour);
        Assert.Equal(["+work.configuration-refused"], _lab.Chat.Received.Skip(2));

        await _lab.RestartAsync();
        await _lab.PassAsync(AlertLab.Hour);
        Assert.Equal(["-work.configuration-refused"], _lab.Chat.Received.Skip(3));
    }

    [Fact]
    public void An_alert_resolved_for_one_cluster_stays_open_for_the_others()
    {
        foreach (var cluster in new[] { "production", "staging" })
        {
            _lab.Dispatcher.Found(new Alert(Severity.Warning, "work.backup-paused", cluster, "a backup was due"));
        }

        _lab.Dispatcher.Over("work.backup-paused", "staging");

        Assert.Equal("production", Assert.Single(_lab.Dispatcher.Troubles).Subject);
    }

    [Fact]
    public async Task Drill_alerts_are_resolved_by_the_next_drill_wherever_it_runs()
    {
        await _lab.GoodNightAsync();
        _lab.End(WorkKind.Drill, ErrorCode.Failed, new Finding(Severity.Warning, "drill.failed", "", "no room"));
        await _lab.PassAsync(AlertLab.Hour);
        Assert.Equal(["+drill.failed", "+work.drill-failed"], _lab.Chat.Received.Order(StringComparer.Ordinal));

        await _lab.DrillAsync();
        await _lab.PassAsync(AlertLab.Hour);

        Assert.Equal(["-drill.failed", "-work.drill-failed"], _lab.Chat.Received.Skip(2).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task An_open_alert_is_repeated_after_a_week_and_immediately_when_its_severity_rises()
    {
        var down = new Finding(Severity.Warning, "etcd.member-down", "etcd-1", "etcd-1 does not answer");
        await _lab.GoodNightAsync();
        _lab.End(WorkKind.Check, ErrorCode.Degraded, down);
        await _lab.PassAsync(AlertLab.Hour);
        _lab.End(WorkKind.Check, ErrorCode.Degraded, down, down with { Subject = "etcd-2" });
        await _lab.PassAsync(AlertLab.Hour);

        Assert.Equal([1, 2], _lab.Chat.Notices.Select(notice => notice.Alert.Count));

        for (var day = 0; day < 8; day++)
        {
            await _lab.GoodNightAsync();
            await _lab.PassAsync(AlertLab.Day);
        }

        Assert.Equal(3, _lab.Chat.Notices.Count);
        // why: the pager is only for urgent alerts
        Assert.Empty(_lab.Pager.Received);
    }

    [Fact]
    public async Task Damage_in_an_old_point_is_not_resolved_when_the_next_night_reads_other_points()
    {
        await _lab.GoodNightAsync(passed: false);
        await _lab.GoodNightAsync();
        var damage = new Finding(Severity.Critical, "point.damaged", "etcd/snapshot.db", "its bytes are others");
        _lab.End(WorkKind.Verify, ErrorCode.Damaged, damage);
        await _lab.PassAsync(AlertLab.Hour);
        _lab.End(WorkKind.Verify);
        await _lab.PassAsync(AlertLab.Hour);

        Assert.Equal(["+work.verify-failed", "+point.damaged", "-work.verify-failed"], _lab.Pager.Received);
    }

    [Fact]
    public async Task A_root_cause_is_reported_without_its_consequences()
    {
        await _lab.GoodNightAsync(passed: false);
        await _lab.PassAsync(AlertLab.Hour);

        Assert.Equal(["+protection.suspect"], _lab.Chat.Received);
    }

    public void Dispose() => _lab.Dispose();
}
