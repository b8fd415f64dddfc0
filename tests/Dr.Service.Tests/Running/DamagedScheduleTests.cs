using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Findings;
using Dr.Service.Alerts;
using Dr.Service.Queues;
using Dr.Service.Scheduling;
using Dr.Service.Watching;
using Dr.Service.Work;
using Dr.Testing;
using Dr.Testing.Servers;
using Microsoft.Data.Sqlite;

namespace Dr.Service.Tests.Running;

/// <summary>An unusable schedule file never causes a missed night.</summary>
public sealed class DamagedScheduleTests : IDisposable
{
    private readonly NightFixture _fixture = new();

    [Fact]
    public async Task A_damaged_file_is_set_aside_the_night_runs_and_lost_pauses_are_reported()
    {
        Directory.CreateDirectory(_fixture.Programs.PathOf("state"));
        _fixture.Programs.Write("state/schedule.db", string.Concat(Enumerable.Repeat("no database at all\n", 500)));

        await using var service = await RunningService.StartAsync(_fixture.Programs, _fixture.Works);
        await service.UntilAsync("the night is over", running => running.Ended.Count >= _fixture.Works.Length);
        await service.Get<AlertDispatcher>().TurnAsync(CancellationToken.None);

        Assert.StartsWith(
            "no database",
            await File.ReadAllTextAsync(_fixture.Programs.PathOf("state/schedule.db.damaged")),
            StringComparison.Ordinal
        );
        Assert.Contains("all pauses were lost", await service.ReadPageAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unwritable_file_does_not_prevent_the_nightly_jobs()
    {
        // why: root can write anywhere, but cannot create a database at the path of a folder
        Directory.CreateDirectory(_fixture.Programs.PathOf("state/schedule.db"));

        await using var service = await RunningService.StartAsync(_fixture.Programs, _fixture.Works);

        await service.UntilAsync("the night is over", running => running.Ended.Count >= _fixture.Works.Length);
    }

    [Fact]
    public async Task A_file_with_tables_of_an_older_version_is_set_aside_and_a_new_one_is_used()
    {
        _fixture.Programs.Reconfigure("check: never", "check: '* * * * * ?'");
        var check = new ScriptedWork(JobKind.Check, (_, _) => Task.CompletedTask);
        await (await RunningService.StartAsync(_fixture.Programs, check)).DisposeAsync();
        var path = _fixture.Programs.PathOf("state/schedule.db");
        await using (var file = new SqliteConnection($"Data Source={path};Pooling=False"))
        {
            await file.OpenAsync();
            await using var change = file.CreateCommand();
            // scheduler versions often add a column, and this is such a column
            change.CommandText = "alter table QRTZ_TRIGGERS drop column RETRY_POLICY";
            await change.ExecuteNonQueryAsync();
        }

        await using var next = await RunningService.StartAsync(_fixture.Programs, check);
        await next.UntilAsync("the schedule goes on", _ => next.Ended.Count > 0);

        Assert.True(File.Exists($"{path}.damaged"));
    }

    [Fact, Slow]
    public async Task A_file_deleted_under_a_running_service_is_recreated_and_lost_pauses_are_reported()
    {
        _fixture.Programs.Reconfigure("check: never", "check: '* * * * * ?'");
        var check = new ScriptedWork(JobKind.Check, (_, _) => Task.CompletedTask);
        await using var service = await RunningService.StartAsync(_fixture.Programs, check);
        await service.UntilAsync("the schedule is at work", _ => service.Ended.Count > 0);

        // as after a check while another user's file was at that path
        service
            .Get<AlertDispatcher>()
            .Found(new Alert(Severity.Warning, "work.database-away", "", "nobody may write there"));
        File.Delete(_fixture.Programs.PathOf("state/schedule.db"));
        // the first check finds no tables and creates them, the second one fills them
        await service.Get<Timetable>().InspectAsync(CancellationToken.None);
        await service.Get<Timetable>().InspectAsync(CancellationToken.None);

        Assert.Equal(["work.pauses-lost"], service.Get<AlertDispatcher>().Troubles.Select(trouble => trouble.Code));
        var before = service.Ended.Count;
        await service.UntilAsync("the schedule goes on", _ => service.Ended.Count > before + 1);
        Assert.Contains("all pauses were lost", await service.ReadPageAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_full_disk_is_reported_skips_no_night_and_the_schedule_resumes_once_space_is_free()
    {
        var state = Directory.CreateDirectory(_fixture.Programs.PathOf("state")).FullName;
        await using var disk = await Mount.TmpfsAsync(state, "4m", CancellationToken.None);
        _fixture.Programs.Reconfigure("check: never", "check: '* * * * * ?'");
        await using var service = await RunningService.StartAsync(
            _fixture.Programs,
            _fixture.Works[0],
            new ScriptedWork(JobKind.Check, (_, _) => Task.CompletedTask),
            new ScriptedWork(JobKind.Prune, (_, token) => WriteAsync(Path.Combine(state, "scratch"), token))
        );
        var (cluster, dispatcher) = (service.Get<DrConfiguration>().Clusters[0], service.Get<AlertDispatcher>());
        await service.UntilAsync("there is a point", _ => Ended(JobKind.Backup).Count == 1);
        await service.Get<ProtectionTracker>().RefreshAsync(cluster, CancellationToken.None);

        var ballast = Fill(state);
        try
        {
            var point = Assert.Single(await _fixture.ListAsync());
            await _fixture.Points.Store.DeleteAsync(_fixture.Points.Layout.Manifest(point), CancellationToken.None);
            await service.Get<ProtectionTracker>().RefreshAsync(cluster, CancellationToken.None);
            service.Get<JobQueue>().RunNow(cluster.Name, JobKind.Prune);
            await service.UntilAsync("a backup takes place all the same", _ => Ended(JobKind.Backup).Count == 2);
            await service.UntilAsync("what needs room has failed", _ => Ended(JobKind.Prune).Count > 0);
            Assert.Contains("free space", Ended(JobKind.Prune)[0].Result.Hint, StringComparison.Ordinal);
            Assert.True(await IsReportedAsync());
            var refusal = await Assert.ThrowsAsync<DrException>(PauseAsync);
            Assert.Contains("full", refusal.Message, StringComparison.Ordinal);
        }
        finally
        {
            // why: a scheduler that cannot save its state does not stop
            File.Delete(ballast);
        }

        service.Get<JobQueue>().RunNow(cluster.Name, JobKind.Prune);
        var before = Ended(JobKind.Check).Count;
        await service.UntilAsync("the schedule goes on", _ => Ended(JobKind.Check).Count > before + 1);
        await service.UntilAsync("what failed is done", _ => Ended(JobKind.Prune)[^1].Result.Code is null);
        await PauseAsync();
        Assert.False(await IsReportedAsync());
        Assert.Single(await _fixture.ListAsync());

        List<JobOutcome> Ended(JobKind kind) => [.. service.Ended.Where(outcome => outcome.Item.Kind == kind)];

        Task PauseAsync() => service.Get<IJobSchedule>().PauseAsync(cluster.Name, "somebody", CancellationToken.None);

        async Task<bool> IsReportedAsync()
        {
            // why: one turn detects it, and the next one reports it
            await dispatcher.TurnAsync(CancellationToken.None);
            await dispatcher.TurnAsync(CancellationToken.None);
            return dispatcher.Troubles.Any(trouble => trouble.Code == "alerts.not-written");
        }
    }

    public void Dispose() => _fixture.Dispose();

    /// <summary>Like a capture whose lists exceed the memory budget.</summary>
    private static async Task WriteAsync(string path, CancellationToken cancellationToken)
    {
        await using var scratch = File.Create(path);
        await scratch.WriteAsync(new byte[1 << 20], cancellationToken);
    }

    /// <summary>Fills the disk at a moment when the scheduler holds no space that it would release.</summary>
    private static string Fill(string state)
    {
        using var file = new SqliteConnection($"Data Source={state}/schedule.db;Pooling=False");
        file.Open();
        using var alone = file.BeginTransaction();
        var ballast = Path.Combine(state, "ballast");
        Ballast.Fill(ballast);
        return ballast;
    }
}
