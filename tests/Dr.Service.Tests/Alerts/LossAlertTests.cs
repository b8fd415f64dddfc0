using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Findings;
using Dr.Service.Alerts;
using Dr.Service.Queues;
using Dr.Service.Tests.Running;
using Dr.Service.Work;
using Dr.Testing.CommandLine;
using Dr.Testing.Points;
using Dr.Testing.Servers;
using Hangfire;

namespace Dr.Service.Tests.Alerts;

public sealed class LossAlertTests
{
    [Fact]
    public async Task The_first_poll_after_a_start_sends_vanished_points_and_every_finding_of_a_partial_point()
    {
        await using var chat = await HttpRecorder.StartAsync();
        using var fixture = new ProgramFixture("loss");
        fixture.WriteSecret("chat.url", chat.Url);
        fixture.Reconfigure(
            "state: state",
            "state: state\nservice: {listen: 'http://127.0.0.1:0'}\nalerts: {patience: 0s, channels: [{name: chat, slack: {urlFile: chat.url}}]}"
        );
        fixture.Points.Clock.AdjustTime(DateTimeOffset.UtcNow.AddHours(-1));
        var good = await fixture.Points.PointAsync(Source("etcd", 300), Source("mysql", 300), Source("objects", 300));
        await using (var service = await RunningService.StartAsync(fixture))
        {
            await service.UntilAsync(
                "the point is known",
                _ => File.Exists(fixture.PathOf("state/points/production.json"))
            );
        }

        // The disk is no longer mounted, and tonight's backup goes into the empty directory.
        Directory.Move(fixture.PathOf("store/dr"), fixture.PathOf("unmounted"));
        fixture.Points.Recent = [good];
        await fixture.Points.PointAsync(
            Source("etcd", 0),
            new FailingSource("objects", new SourceUnavailableException("no answer", ""))
        );
        await using var restarted = await RunningService.StartAsync(fixture);
        await Waiting.UntilAsync(
            "the chat has an alert before the next minute",
            TimeSpan.FromSeconds(50),
            _ => Task.FromResult(chat.Requests.Any(message => message.Body.Length > 0)),
            CancellationToken.None
        );

        var text = $"{JsonNode.Parse(chat.Requests.First(message => message.Body.Length > 0).Body)!["text"]}";
        Assert.Matches($"CRITICAL .*store.points-vanished\n1 point disappeared .*{good.Id}", text);
        Assert.Contains($"etcd: has 0 keys, and had 300 in {good.Id}", text, StringComparison.Ordinal);
        Assert.Contains("mysql: is no longer configured", text, StringComparison.Ordinal);
        Assert.Contains("objects is not in this point: no answer", text, StringComparison.Ordinal);
        Assert.Contains("disappeared", await restarted.ReadPageAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_alert_is_sent_again_when_it_is_about_another_source_and_ends_with_a_later_manual_backup()
    {
        using var fixture = new AlertFixture();
        await fixture.GoodNightAsync();
        foreach (var source in new[] { "etcd", "etcd", "mysql" })
        {
            fixture.End(
                JobKind.Backup,
                ErrorCode.Degraded,
                new Finding(Severity.Warning, "point.shrunk", source, "is empty")
            );
            await fixture.PassAsync(AlertFixture.Hour);
        }

        await fixture.ManualBackupAsync();
        await fixture.PassAsync(AlertFixture.Hour);

        Assert.Equal(
            [("etcd: is empty", false), ("mysql: is empty", false), ("mysql: is empty", true)],
            fixture.Chat.Notices.Select(notice => (notice.Alert.Message, notice.IsOver))
        );
    }

    [Fact]
    public void Many_findings_about_one_source_do_not_displace_another()
    {
        var findings = Enumerable
            .Range(0, 30)
            .Select(number => new Finding(
                Severity.Warning,
                "a.b",
                number < 29 ? "etcd" : "mysql",
                $"problem {number}"
            ));

        var lines = Assert.Single(Alert.Of("production", findings)).Message.Split('\n');

        Assert.Equal(["etcd: problem 0", "mysql: problem 29", "and 20 more"], [lines[0], lines[1], lines[^1]]);
    }

    [Fact]
    public void A_scheduled_backup_replaces_the_waiting_retry_of_an_earlier_one()
    {
        using var storage = QueueServices.InMemory();
        var queue = new JobQueue(new BackgroundJobClient(storage), storage, TimeProvider.System);
        var first = new JobItem(ClusterName.Parse("production"), JobKind.Backup, DateTimeOffset.UtcNow.AddHours(-1));
        queue.Add(first, TimeSpan.FromHours(1));

        Assert.False(queue.Add(first));
        Assert.True(queue.Add(first with { DueAt = DateTimeOffset.UtcNow }));

        var jobs = storage.GetMonitoringApi().GetStatistics();
        Assert.Equal((0, 1), (jobs.Scheduled, jobs.Enqueued));
    }

    private static BytesSource Source(string name, long keys) =>
        new(name, ($"{name}/data", [1])) { Facts = new() { ["keys"] = keys } };
}
