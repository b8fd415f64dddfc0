using Dr.Errors;
using Dr.Findings;
using Dr.Service.Alerts;
using Dr.Service.Work;
using Dr.Testing.Servers;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dr.Service.Tests.Alerts;

/// <summary>Sent alerts are remembered, and that state never suppresses a needed alert.</summary>
public sealed class AlertStateTests : IDisposable
{
    private readonly AlertFixture _fixture = new();

    [Fact]
    public async Task A_restart_neither_repeats_an_alert_nor_loses_its_resolution()
    {
        await _fixture.GoodNightAsync();
        _fixture.End(JobKind.Backup, ErrorCode.Failed);
        await _fixture.RestartAsync();
        await _fixture.PassAsync(AlertFixture.Hour);
        await _fixture.RestartAsync();
        await _fixture.PassAsync(AlertFixture.Hour);

        Assert.Equal(["+work.backup-failed"], _fixture.Chat.Received);

        await _fixture.RestartAsync();
        _fixture.End(JobKind.Backup);
        await _fixture.PassAsync(AlertFixture.Hour);

        Assert.Equal(["+work.backup-failed", "-work.backup-failed"], _fixture.Chat.Received);
    }

    [Fact]
    public async Task A_restart_during_a_store_outage_does_not_repeat_the_outage_alert()
    {
        await _fixture.GoodNightAsync();
        await _fixture.PassWithoutStoreAsync(AlertFixture.Hour);
        await _fixture.RestartAsync();
        await _fixture.PassWithoutStoreAsync(AlertFixture.Hour);
        await _fixture.PassAsync(AlertFixture.Hour);

        Assert.Equal(["+store.unreadable", "-store.unreadable"], _fixture.Chat.Received);
    }

    [Fact]
    public async Task An_alert_sent_by_an_earlier_version_is_not_repeated_and_its_resolution_is_sent()
    {
        // the format of the first version, which stored a good night under another name and did not track what an outage explains
        const string Earlier = """
            {
              "seen": {
                "production/backup": {
                  "at": "2026-12-18T02:10:00+00:00",
                  "alerts": [
                    {
                      "severity": "critical",
                      "code": "work.backup-failed",
                      "subject": "production",
                      "message": "backup of production failed: no member answers",
                      "hint": "check the network",
                      "count": 1
                    }
                  ]
                }
              },
              "outages": {},
              "done": { "production/backup": "2026-12-17T02:01:00+00:00" },
              "open": {
                "production/work.backup-failed": {
                  "alert": {
                    "severity": "critical",
                    "code": "work.backup-failed",
                    "subject": "production",
                    "message": "backup of production failed: no member answers",
                    "hint": "check the network",
                    "count": 1
                  },
                  "since": "2026-12-18T02:10:00+00:00",
                  "told": { "chat": { "at": "2026-12-18T02:25:00+00:00", "severity": "critical", "count": 1 } }
                }
              },
              "beatAt": "2026-12-17T02:30:00+00:00"
            }
            """;
        using var folder = TestFolder.Create("earlier-alerts");
        await File.WriteAllTextAsync(folder.File("alerts.json"), Earlier);
        var (book, now) = (
            new AlertTracker(AlertFixture.Hour),
            new DateTimeOffset(2026, 12, 18, 9, 0, 0, TimeSpan.Zero)
        );

        var memory = await new FileAlertStateStore(folder.File("alerts.json"), NullLogger.Instance).ChangeAsync(
            Task.FromResult,
            CancellationToken.None
        );

        Assert.Single(memory!.Open);
        Assert.Empty(book.DueFor(_fixture.Chat, AlertTracker.Update(memory, now), now));
        var repaired = AlertTracker.Update(memory.With("production/backup", now, []), now);
        Assert.True(Assert.Single(book.DueFor(_fixture.Chat, repaired, now + AlertFixture.Hour)).IsOver);
    }

    [Fact]
    public async Task An_alert_for_a_job_that_no_longer_runs_here_is_resolved_at_the_next_start_with_the_reason()
    {
        await _fixture.GoodNightAsync();
        _fixture.End(JobKind.Check, ErrorCode.Failed);
        await _fixture.PassAsync(AlertFixture.Hour);
        await _fixture.RestartAsync(without: JobKind.Check);
        await _fixture.PassAsync(AlertFixture.Hour);

        Assert.Equal(["+work.check-failed", "-work.check-failed"], _fixture.Chat.Received);
        Assert.Contains("no longer monitored here", _fixture.Chat.Notices[1].Alert.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void State_written_with_a_clock_a_year_ahead_suppresses_no_alert()
    {
        var (now, timeout) = (DateTimeOffset.UtcNow, TimeSpan.FromMinutes(15));
        var alert = new Alert(Severity.Warning, "etcd.member-down", "production", "etcd-1 does not answer");
        var memory = new AlertState { GoodSince = now.AddYears(1) }.With("production", now.AddYears(1), [alert]);
        memory = AlertTracker.Update(memory, now.AddYears(1));

        memory = AlertTracker.Update(memory, now);

        var book = new AlertTracker(timeout);
        Assert.Equal(alert, Assert.Single(book.DueFor(_fixture.Chat, memory, now + timeout)).Alert);
        Assert.True(book.IsBeatDue(memory, now + timeout));
    }

    [Fact]
    public void Alerts_of_a_dead_process_are_resolved_after_an_hour()
    {
        const string Process = AlertState.OfProcess + "1 on another machine)";
        var started = DateTimeOffset.UtcNow;
        Alert[] alerts = [new(Severity.Warning, "keys.page", "", "it has no certificate")];
        var memory = new AlertState().With(Process, started, alerts);
        var (before, after) = (started.AddMinutes(59), started.AddMinutes(61));

        Assert.Single(AlertTracker.Update(memory, before).Open);
        Assert.Empty(AlertTracker.Update(memory, after).Open);
        // a running process reports it again
        Assert.Single(AlertTracker.Update(memory.With(Process, before, alerts), after).Open);
    }

    [Fact]
    public void A_channel_that_received_a_critical_alert_is_notified_once_of_its_downgrade()
    {
        var (book, started, memory) = (new AlertTracker(TimeSpan.Zero), DateTimeOffset.UtcNow, new AlertState());

        Assert.Single(Report(Severity.Critical, day: 0));
        Assert.Empty(Report(Severity.Warning, day: 1));
        var less = Assert.Single(Report(Severity.Warning, day: 8));
        Assert.Equal((Severity.Critical, Severity.Warning), (less.ReportedAs, less.Alert.Severity));
        Assert.Empty(Report(Severity.Warning, day: 16));

        IReadOnlyList<Notice> Report(Severity severity, int day)
        {
            var now = started.AddDays(day);
            var alert = new Alert(severity, "etcd.alarm", "production", "etcd-1 has no space");
            memory = AlertTracker.Update(memory.With("production", now, [alert]), now);
            var due = book.DueFor(_fixture.Pager, memory, now);
            memory = AlertTracker.Received(memory, _fixture.Pager.Name, due, now);
            return due;
        }
    }

    public void Dispose() => _fixture.Dispose();
}
