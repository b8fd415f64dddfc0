using Dr.Errors;
using Dr.Findings;
using Dr.Runs;
using Dr.Service.Alerts;
using Dr.Service.Work;

namespace Dr.Service.Tests.Alerts;

/// <summary>Real problems raise an alert, and there are no false alarms.</summary>
public sealed class AlertDispatcherTests : IDisposable
{
    private readonly AlertFixture _fixture = new();

    [Fact]
    public async Task A_backup_that_succeeds_on_retry_does_not_alert_and_one_that_fails_again_alerts_once()
    {
        await _fixture.GoodNightAsync();
        _fixture.End(JobKind.Backup, ErrorCode.Failed);
        await _fixture.PassAsync(TimeSpan.FromMinutes(10));
        _fixture.End(JobKind.Backup);
        await _fixture.PassAsync(AlertFixture.Hour);

        Assert.Empty(_fixture.Chat.Received);

        _fixture.End(JobKind.Backup, ErrorCode.Failed);
        await _fixture.PassAsync(AlertFixture.Hour);
        _fixture.End(JobKind.Backup, ErrorCode.Failed);
        await _fixture.PassAsync(AlertFixture.Hour);

        var notice = Assert.Single(_fixture.Chat.Notices);
        Assert.Equal(
            ("work.backup-failed", "production", Severity.Critical),
            (notice.Alert.Code, notice.Alert.Subject, notice.Alert.Severity)
        );
    }

    [Fact]
    public async Task A_backup_that_fails_after_committing_its_point_does_not_alert()
    {
        await _fixture.GoodNightAsync();
        await _fixture.FailBehindPointAsync();
        await _fixture.PassAsync(AlertFixture.Hour);

        Assert.Empty(_fixture.Chat.Received);
    }

    [Fact]
    public async Task A_job_without_progress_alerts_until_it_progresses_or_ends()
    {
        await _fixture.GoodNightAsync();
        var backup = _fixture.Begin();
        await _fixture.PassAsync(AlertFixture.Hour);
        Assert.Equal(["+work.backup-silent"], _fixture.Chat.Received);

        _fixture.Dispatcher.Progressed(backup, new RunEvent("etcd/snapshot.db", RunEventKind.Progressed, "", 1));
        await _fixture.PassAsync(AlertFixture.Hour);
        Assert.Equal(["-work.backup-silent", "+work.backup-silent"], _fixture.Chat.Received.Skip(1));

        _fixture.Dispatcher.Ended(new JobOutcome(backup, backup.DueAt, backup.DueAt, new JobResult(null, "done")));
        await _fixture.PassAsync(AlertFixture.Hour);
        Assert.Equal(["-work.backup-silent"], _fixture.Chat.Received.Skip(3));
    }

    [Theory]
    [InlineData(2, 45)]
    [InlineData(50, 65)]
    public async Task A_proof_that_hangs_at_a_quarter_past_two_alerts_at_three_unless_restores_take_longer(
        int restoreMinutes,
        int reportedAfter
    )
    {
        await _fixture.GoodNightAsync(restore: TimeSpan.FromMinutes(restoreMinutes));
        _fixture.Begin(JobKind.Prove);
        await _fixture.PassAsync(TimeSpan.FromMinutes(reportedAfter));
        Assert.Empty(_fixture.Chat.Received);

        await _fixture.PassAsync(TimeSpan.FromMinutes(5));
        Assert.Equal(["+work.prove-silent"], _fixture.Chat.Received);
    }

    [Fact]
    public async Task An_alert_about_the_service_itself_stays_open_until_it_is_resolved_or_the_service_restarts()
    {
        await _fixture.GoodNightAsync();
        _fixture.Dispatcher.Found(new Alert(Severity.Warning, "work.database-away", "", "the schedule cannot be used"));
        await _fixture.PassAsync(AlertFixture.Hour);
        _fixture.Dispatcher.Over("work.database-away");
        await _fixture.PassAsync(AlertFixture.Hour);
        Assert.Equal(["+work.database-away", "-work.database-away"], _fixture.Chat.Received);

        _fixture.Dispatcher.Found(
            new Alert(Severity.Warning, "work.configuration-refused", "", "dr.yaml has a mistake")
        );
        await _fixture.PassAsync(AlertFixture.Hour);
        Assert.Equal(["+work.configuration-refused"], _fixture.Chat.Received.Skip(2));

        await _fixture.RestartAsync();
        await _fixture.PassAsync(AlertFixture.Hour);
        Assert.Equal(["-work.configuration-refused"], _fixture.Chat.Received.Skip(3));
    }

    [Fact]
    public void An_alert_resolved_for_one_cluster_stays_open_for_the_others()
    {
        foreach (var cluster in new[] { "production", "staging" })
        {
            _fixture.Dispatcher.Found(new Alert(Severity.Warning, "work.backup-paused", cluster, "a backup was due"));
        }

        _fixture.Dispatcher.Over("work.backup-paused", "staging");

        Assert.Equal("production", Assert.Single(_fixture.Dispatcher.Troubles).Subject);
    }

    [Fact]
    public async Task Drill_alerts_are_resolved_by_the_next_drill_wherever_it_runs()
    {
        await _fixture.GoodNightAsync();
        _fixture.End(JobKind.Drill, ErrorCode.Failed, new Finding(Severity.Warning, "drill.failed", "", "no room"));
        await _fixture.PassAsync(AlertFixture.Hour);
        Assert.Equal(["+drill.failed", "+work.drill-failed"], _fixture.Chat.Received.Order(StringComparer.Ordinal));

        await _fixture.DrillAsync();
        await _fixture.PassAsync(AlertFixture.Hour);

        Assert.Equal(
            ["-drill.failed", "-work.drill-failed"],
            _fixture.Chat.Received.Skip(2).Order(StringComparer.Ordinal)
        );
    }

    [Fact]
    public async Task An_open_alert_is_repeated_after_a_week_and_immediately_when_its_severity_rises()
    {
        var down = new Finding(Severity.Warning, "etcd.member-down", "etcd-1", "etcd-1 does not answer");
        await _fixture.GoodNightAsync();
        _fixture.End(JobKind.Check, ErrorCode.Degraded, down);
        await _fixture.PassAsync(AlertFixture.Hour);
        _fixture.End(JobKind.Check, ErrorCode.Degraded, down, down with { Subject = "etcd-2" });
        await _fixture.PassAsync(AlertFixture.Hour);

        Assert.Equal([1, 2], _fixture.Chat.Notices.Select(notice => notice.Alert.Count));

        for (var day = 0; day < 8; day++)
        {
            await _fixture.GoodNightAsync();
            await _fixture.PassAsync(AlertFixture.Day);
        }

        Assert.Equal(3, _fixture.Chat.Notices.Count);
        // why: the pager is only for urgent alerts
        Assert.Empty(_fixture.Pager.Received);
    }

    [Fact]
    public async Task Damage_in_an_old_point_is_not_resolved_when_the_next_night_reads_other_points()
    {
        await _fixture.GoodNightAsync(passed: false);
        await _fixture.GoodNightAsync();
        var damage = new Finding(Severity.Critical, "point.damaged", "etcd/snapshot.db", "its bytes are others");
        _fixture.End(JobKind.Verify, ErrorCode.Damaged, damage);
        await _fixture.PassAsync(AlertFixture.Hour);
        _fixture.End(JobKind.Verify);
        await _fixture.PassAsync(AlertFixture.Hour);

        Assert.Equal(["+work.verify-failed", "+point.damaged", "-work.verify-failed"], _fixture.Pager.Received);
    }

    [Fact]
    public async Task A_root_cause_is_reported_without_its_consequences()
    {
        await _fixture.GoodNightAsync(passed: false);
        await _fixture.PassAsync(AlertFixture.Hour);

        Assert.Equal(["+protection.suspect"], _fixture.Chat.Received);
    }

    public void Dispose() => _fixture.Dispose();
}
