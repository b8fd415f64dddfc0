using Dr.Errors;
using Dr.Service.Tests.Telemetry;
using Dr.Service.Work;
using Dr.Testing.CommandLine;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Quartz;

namespace Dr.Service.Tests.Running;

/// <summary>Scheduled times, including those written with a wrong clock.</summary>
public sealed class TimetableTests : IDisposable
{
    private readonly ProgramFixture _lab = new("timetable");

    [Fact]
    public async Task A_schedule_written_with_a_clock_a_year_ahead_resumes_at_the_next_start()
    {
        var cluster = ClusterName.Parse("production");
        RunningService.Configure(_lab, "backup: never, check: '* * * * * ?', drill: never", [cluster]);
        var check = new ScriptedWork(JobKind.Check, (_, _) => Task.CompletedTask);
        await using (var service = await RunningService.StartAsync(_lab, check))
        {
            var scheduler = await service.Get<ISchedulerFactory>().GetScheduler(CancellationToken.None);
            var key = new TriggerKey($"{JobKind.Check}", $"{cluster}");
            await PutOffAsync(scheduler, key, DateTimeOffset.UtcNow.AddYears(1));
        }

        await using var next = await RunningService.StartAsync(_lab, check);
        await next.UntilAsync("the schedule goes on", _ => next.Ended.Count > 0);
    }

    [Fact]
    public async Task Checks_delayed_by_a_clock_a_year_ahead_become_due_again_however_soon_it_was_corrected()
    {
        await using var lab = new HostLab("clock-set-right");
        var now = lab.Programs.Points.Clock.GetUtcNow();
        await lab.StartAsync(
            "schedule: {backup: never, drill: never}\n",
            works: [new ScriptedWork(JobKind.Check, (_, _) => Task.CompletedTask)]
        );
        var schedulers = lab.Host.Services.GetRequiredService<ISchedulerFactory>();
        var scheduler = await schedulers.GetScheduler(CancellationToken.None);
        var key = new TriggerKey($"{JobKind.Check}", $"{lab.Programs.Points.Layout.Cluster}");
        await PutOffAsync(scheduler, key, now.AddYears(1));

        await lab.PassUntilAsync(
            "the next check is due soon",
            async () => (await scheduler.GetTrigger(key, CancellationToken.None))?.NextFireTimeUtc <= now.AddDays(2)
        );
    }

    [Fact]
    public async Task A_check_that_was_due_while_the_service_was_down_runs_at_the_next_start()
    {
        RunningService.Configure(
            _lab,
            "backup: never, check: 0 9 * * *, drill: never",
            [ClusterName.Parse("production")]
        );
        var check = new ScriptedWork(JobKind.Check, (_, _) => Task.CompletedTask);
        await (await RunningService.StartAsync(_lab, check)).DisposeAsync();
        await using (var file = new SqliteConnection($"Data Source={_lab.PathOf("state/schedule.db")};Pooling=False"))
        {
            await file.OpenAsync();
            await using var change = file.CreateCommand();
            // as after two days without the service; a day has 864 billion ticks
            change.CommandText = "update QRTZ_TRIGGERS set NEXT_FIRE_TIME = NEXT_FIRE_TIME - 2 * 864000000000";
            Assert.Equal(1, await change.ExecuteNonQueryAsync());
        }

        await using var next = await RunningService.StartAsync(_lab, check);
        await next.UntilAsync("the check was made", _ => next.Ended.Count > 0);
    }

    [Fact]
    public async Task A_past_date_does_not_stop_the_service_and_an_impossible_date_is_refused()
    {
        var cluster = ClusterName.Parse("production");
        var check = new ScriptedWork(JobKind.Check, (_, _) => Task.CompletedTask);
        RunningService.Configure(_lab, "backup: never, check: '0 0 10 15 6 ? 2024', drill: never", [cluster]);
        await using (var service = await RunningService.StartAsync(_lab, check))
        {
            Assert.Empty(service.Get<IJobSchedule>().Next(cluster));
        }

        _lab.Reconfigure("15 6 ? 2024", "30 2 ?");
        var refused = await Assert.ThrowsAsync<DrException>(() => RunningService.StartAsync(_lab, check));
        Assert.Contains("never occurs", refused.Message, StringComparison.Ordinal);
    }

    public void Dispose() => _lab.Dispose();

    private static async Task PutOffAsync(IScheduler scheduler, TriggerKey key, DateTimeOffset until)
    {
        var written = await scheduler.GetTrigger(key, CancellationToken.None);
        await scheduler.ScheduleJob(
            written!.GetTriggerBuilder().StartAt(until).Build(),
            ScheduleJobOptions.Replacing,
            CancellationToken.None
        );
    }
}
