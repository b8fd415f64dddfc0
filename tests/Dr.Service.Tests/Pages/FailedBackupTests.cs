using System.Net;
using System.Text.RegularExpressions;
using Dr.Errors;
using Dr.Runs;
using Dr.Service.Queues;
using Dr.Service.Tests.Running;
using Dr.Service.Watching;
using Dr.Service.Work;
using Dr.Testing;
using Dr.Testing.CommandLine;
using Dr.Testing.Points;

namespace Dr.Service.Tests.Pages;

public sealed class FailedBackupTests : IAsyncLifetime
{
    private const string Cluster = "/clusters/production";
    private const string Evil = "<script>alert(1)</script>";
    private readonly PageFixture _fixture = new();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => _fixture.DisposeAsync();

    [Fact]
    public async Task A_failed_backup_shows_its_cause_and_log_as_text_also_after_a_restart()
    {
        await _fixture.StartAsync();
        _fixture.FailBackup($"cause {Evil}", new RunEvent($"step {Evil}", RunEventKind.Failed, $"line {Evil}"));

        await _fixture.RestartAsync();

        var encoded = WebUtility.HtmlEncode(Evil);
        foreach (var path in new[] { "/", Cluster })
        {
            Assert.Matches($"(?s)cause {Regex.Escape(encoded)}.*href=\"{Cluster}/failures/1\"", await ReadAsync(path));
        }

        var page = await ReadAsync($"{Cluster}/failures/1");
        Assert.Equal(3, Regex.Count(page, $"(cause|step|line) {Regex.Escape(encoded)}"));
        Assert.Contains("title=\"22 Nov: failed\"", await ReadAsync("/"), StringComparison.Ordinal);
        using var visitor = _fixture.Visitor();
        Assert.Equal(HttpStatusCode.NotFound, (await visitor.GetAsync($"{Cluster}/failures/2")).StatusCode);
    }

    [Fact]
    public async Task A_later_point_takes_the_failure_off_the_overview_but_not_off_the_page_of_its_cluster()
    {
        await _fixture.StartAsync();
        _fixture.FailBackup("no member answers");

        await _fixture.Programs.Points.PointAsync(new BytesSource("etcd", ("etcd/snapshot.db", [1])));
        await _fixture.InspectAsync();

        Assert.Equal((0, 1), (Links(await ReadAsync("/")), Links(await ReadAsync(Cluster))));
        Assert.Contains("title=\"22 Nov: stored\"", await ReadAsync("/"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Only_failures_of_backups_are_kept_with_retries_as_one_and_up_to_a_limit()
    {
        await _fixture.StartAsync();
        var item = new JobItem(_fixture.Programs.Points.Layout.Cluster, JobKind.Backup, default);
        foreach (var code in new ErrorCode?[] { null, ErrorCode.Degraded, ErrorCode.Cancelled, ErrorCode.LeaseHeld })
        {
            _fixture.Work.End(new JobOutcome(item, default, default, new JobResult(code, "other")));
        }

        _fixture.Work.End(new(item with { Kind = JobKind.Prune }, default, default, new(ErrorCode.Failed, "other")));
        _fixture.FailBackup("same");
        _fixture.FailBackup("same");
        Assert.Equal(1, Links(await ReadAsync(Cluster)));
        Assert.Contains("2 attempts", await ReadAsync(Cluster), StringComparison.Ordinal);

        for (var day = 0; day < FailureHistory.Kept; day++)
        {
            _fixture.SkipDay();
            _fixture.FailBackup("same");
        }

        Assert.Equal(FailureHistory.Kept, Links(await ReadAsync($"{Cluster}?all=true")));
    }

    [Fact]
    public void A_long_log_keeps_its_failures_and_its_end_and_no_byte_counts()
    {
        var log = new StepLog();
        log.Add(new RunEvent("etcd", RunEventKind.Failed, "no member answers"), default);
        for (var chunk = 1; chunk <= 500; chunk++)
        {
            log.Add(new RunEvent($"{chunk}", RunEventKind.Ended, ""), default);
            log.Add(new RunEvent("bytes", RunEventKind.Progressed, "", chunk), default);
        }

        Assert.Equal((StepLog.MaxLines, "etcd", "500"), (log.Lines.Count, log.Lines[0].Step, log.Lines[^1].Step));
    }

    [Theory, Slow]
    [InlineData("production.json", "{")]
    [InlineData("production.json", "[null]")]
    [InlineData("production.json.new/blocked", "")]
    public async Task An_unusable_history_does_not_hide_new_failures(string file, string content)
    {
        var path = _fixture.Programs.PathOf($"state/nights/failures/{file}");
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        await File.WriteAllTextAsync(path, content);
        await _fixture.StartAsync();

        _fixture.FailBackup("no member answers");

        Assert.Equal(1, Links(await ReadAsync(Cluster)));
    }

    [Fact]
    public async Task The_log_of_a_real_backup_names_the_failed_step_and_no_secret()
    {
        using var fixture = new ProgramFixture("failed-backup");
        fixture.WriteSecret("password", "canary-password\n");
        fixture.Reconfigure(
            "etcd:\n      endpoints: [http://127.0.0.1:1]",
            "mysql: {host: 127.0.0.1, port: 1, user: dr, passwordFile: password}\n"
                + "    etcd: {endpoints: ['http://127.0.0.1:1'], user: dr, passwordFile: password}"
        );
        fixture.Reconfigure("state: state", "state: state\nservice: {listen: 'http://127.0.0.1:0'}");
        await using var service = await RunningService.StartWholeAsync(fixture);

        service.Get<JobQueue>().RunNow(fixture.Points.Layout.Cluster, JobKind.Backup);

        var file = fixture.PathOf("state/nights/failures/production.json");
        await service.UntilAsync("the backup failed", _ => File.Exists(file));
        var page = await service.ReadPageAsync($"{Cluster}/failures/1");
        Assert.True(page.Contains("<code>mysql/capture</code> <b class=\"critical\">failed</b>"), page);
        Assert.DoesNotContain("canary", page + await File.ReadAllTextAsync(file), StringComparison.OrdinalIgnoreCase);
    }

    private static int Links(string page) => Regex.Count(page, "/failures/");

    private async Task<string> ReadAsync(string path)
    {
        using var visitor = _fixture.Visitor();
        return await visitor.GetStringAsync(path);
    }
}
