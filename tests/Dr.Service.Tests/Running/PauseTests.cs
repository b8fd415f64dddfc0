using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Findings;
using Dr.Service.Alerts;
using Dr.Service.Queues;
using Dr.Service.Scheduling;
using Dr.Service.Watching;
using Dr.Service.Work;
using Dr.Testing.CommandLine;
using Hangfire;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;

namespace Dr.Service.Tests.Running;

/// <summary>A paused cluster, for which no job starts automatically.</summary>
public sealed class PauseTests : IDisposable
{
    private readonly ProgramFixture _fixture = new("pause");

    [Fact]
    public async Task The_schedule_starts_jobs_unless_the_cluster_is_paused_and_a_pause_survives_a_restart()
    {
        var cluster = ClusterName.Parse("production");
        RunningService.Configure(_fixture, "backup: never, check: '* * * * * ?', drill: never", [cluster]);
        var check = new ScriptedWork(JobKind.Check, (_, _) => Task.CompletedTask);
        await using (var service = await RunningService.StartAsync(_fixture, check))
        {
            await service.UntilAsync("two times have come", _ => service.Ended.Count >= 2);
            await service.Get<Pauses>().BeginAsync(cluster, "somebody", CancellationToken.None);
        }

        await using var next = await RunningService.StartAsync(_fixture, check);
        var pauses = next.Get<Pauses>();
        Assert.Equal("somebody", (await pauses.FindAsync(cluster, CancellationToken.None))?.Who);
        next.Get<JobQueue>().RunNow(cluster, JobKind.Check);
        await next.UntilAsync("what somebody wants is done all the same", _ => next.Ended.Count > 0);
        Assert.Single(next.Ended);

        await pauses.EndAsync(cluster, CancellationToken.None);
        await next.UntilAsync("the schedule goes on", _ => next.Ended.Count >= 3);
        Assert.Null(await pauses.FindAsync(cluster, CancellationToken.None));
    }

    [Fact]
    public async Task A_backup_due_during_a_pause_is_reported_until_the_pause_ends_and_then_runs()
    {
        using var fixture = new NightFixture();
        var cluster = fixture.Points.Layout.Cluster;
        // why: a service without job handlers starts no job before the pause
        await using (var idle = await RunningService.StartAsync(fixture.Programs))
        {
            await idle.Get<IJobSchedule>().PauseAsync(cluster, "somebody", CancellationToken.None);
        }

        await using (var early = await StartAsync())
        {
            Assert.Empty(await InspectAsync(early));
        }

        await AgePauseAsync(fixture.Programs.PathOf("state/schedule.db"));
        await using var service = await StartAsync();
        Assert.Contains("somebody", Assert.Single(await InspectAsync(service)).Message, StringComparison.Ordinal);
        Assert.Empty(service.Ended);

        await service.Get<IJobSchedule>().ResumeAsync(cluster, CancellationToken.None);
        Assert.Empty(await InspectAsync(service));
        await service.UntilAsync("the backup is made", running => running.Ended.Count > 0);

        async Task<RunningService> StartAsync()
        {
            var started = await RunningService.StartAsync(fixture.Programs, fixture.Works);
            await started.UntilAsync("the pause is known", running => running.Get<Pauses>().Has(cluster));
            return started;
        }
    }

    [Fact]
    public async Task A_pause_removes_waiting_jobs_and_announces_none()
    {
        var (busy, paused) = (ClusterName.Parse("busy"), ClusterName.Parse("paused"));
        RunningService.Configure(_fixture, "backup: never, drill: never", [busy, paused]);
        var gate = new TaskCompletionSource();
        var check = new ScriptedWork(JobKind.Check, (_, token) => gate.Task.WaitAsync(token));
        await using var service = await RunningService.StartAsync(_fixture, check);
        var (queue, schedule) = (service.Get<JobQueue>(), service.Get<IJobSchedule>());
        queue.RunNow(busy, JobKind.Check);
        await service.UntilAsync("one is at work", _ => service.Get<JobTracker>().Running.Count == 1);
        queue.Add(new JobItem(paused, JobKind.Check, DateTimeOffset.UtcNow));
        Assert.NotEmpty(schedule.Next(paused));

        await schedule.PauseAsync(paused, "somebody", CancellationToken.None);
        Assert.Empty(schedule.Next(paused));
        gate.SetResult();
        await service.UntilAsync("it is done", _ => queue.RunNow(busy, JobKind.Check));
        await service.UntilAsync("another one is done", _ => service.Ended.Count == 2);
        Assert.All(service.Ended, outcome => Assert.Equal(busy, outcome.Item.Cluster));

        await schedule.ResumeAsync(paused, CancellationToken.None);
        Assert.NotEmpty(schedule.Next(paused));
    }

    [Fact]
    public async Task A_job_that_fails_during_a_pause_waits_until_the_pause_ends_however_late()
    {
        var cluster = ClusterName.Parse("production");
        RunningService.Configure(_fixture, "backup: never, drill: never", [cluster]);
        var (gate, attempts) = (new TaskCompletionSource(), 0);
        var check = new ScriptedWork(JobKind.Check, (_, _) => Task.CompletedTask);
        var prove = new ScriptedWork(
            JobKind.Prove,
            async (_, token) =>
            {
                await gate.Task.WaitAsync(token);
                if (Interlocked.Increment(ref attempts) == 1)
                {
                    throw new IOException("no network");
                }
            }
        );
        await using var service = await RunningService.StartAsync(_fixture, check, prove);
        var (queue, schedule) = (service.Get<JobQueue>(), service.Get<IJobSchedule>());
        var proof = new JobItem(cluster, JobKind.Prove, DateTimeOffset.UtcNow);
        Assert.True(queue.Add(proof));
        await service.UntilAsync("it is at work", _ => service.Get<JobTracker>().Running.Count == 1);

        await schedule.PauseAsync(cluster, "somebody", CancellationToken.None);
        gate.SetResult();
        var storage = service.Get<JobStorage>();
        await service.UntilAsync("it is taken back", _ => storage.GetMonitoringApi().DeletedListCount() == 1);
        Assert.Equal(1, attempts);
        Forget(storage, storage.GetMonitoringApi().DeletedJobs(0, 1).Single().Key);
        Assert.False(queue.Add(proof));

        await schedule.ResumeAsync(cluster, CancellationToken.None);
        Assert.True(queue.Add(proof));
        await service.UntilAsync("it is done, and what else was missed is looked for", _ => Done().Count() == 2);

        IEnumerable<JobKind> Done() =>
            service.Ended.Where(outcome => outcome.Result.Code is null).Select(outcome => outcome.Item.Kind).Distinct();
    }

    [Fact]
    public async Task A_job_from_another_queue_waits_for_a_slot_and_for_the_end_of_a_pause()
    {
        var (busy, paused) = (ClusterName.Parse("busy"), ClusterName.Parse("paused"));
        RunningService.Configure(_fixture, "backup: never, drill: never", [busy, paused]);
        var gate = new TaskCompletionSource();
        var check = new ScriptedWork(JobKind.Check, (_, token) => gate.Task.WaitAsync(token));
        await using var service = await RunningService.StartAsync(_fixture, check);
        service.Get<JobQueue>().RunNow(busy, JobKind.Check);
        await service.UntilAsync("one is at work", _ => service.Get<JobTracker>().Running.Count == 1);

        // as the spare queue does after an outage of the shared database
        var job = ActivatorUtilities.CreateInstance<WorkJob>(service.Get<IServiceProvider>());
        var dueAt = DateTimeOffset.UtcNow.AddHours(-1);
        var other = job.DoAsync($"{JobKind.Check}", $"{paused}", dueAt, CancellationToken.None);
        await service.Get<Pauses>().BeginAsync(paused, "somebody", CancellationToken.None);
        gate.SetResult();

        Assert.Equal(ErrorCode.Cancelled, (await Assert.ThrowsAsync<DrException>(() => other)).Code);
        await service.UntilAsync("the first is done", _ => service.Ended.Count > 0);
        Assert.Equal(busy, Assert.Single(service.Ended).Item.Cluster);
    }

    public void Dispose() => _fixture.Dispose();

    /// <summary>The pause alerts after the next poll of the store.</summary>
    private static async Task<IEnumerable<Finding>> InspectAsync(RunningService service)
    {
        var (cluster, dispatcher) = (service.Get<DrConfiguration>().Clusters[0], service.Get<AlertDispatcher>());
        await service.Get<ProtectionTracker>().RefreshAsync(cluster, CancellationToken.None);
        await dispatcher.TurnAsync(CancellationToken.None);
        return dispatcher.Troubles.Where(trouble => trouble.Code == "work.backup-paused");
    }

    /// <summary>Moves the start of the pause back by a day.</summary>
    private static async Task AgePauseAsync(string path)
    {
        await using var file = new SqliteConnection($"Data Source={path};Pooling=False");
        await file.OpenAsync();
        await using var change = file.CreateCommand();
        // ticks
        change.CommandText = "update QRTZ_PAUSED_TRIGGER_GRPS set PAUSED_AT = PAUSED_AT - 864000000000";
        Assert.Equal(1, await change.ExecuteNonQueryAsync());
    }

    /// <summary>Expires finished jobs, as the queue does after some hours.</summary>
    private static void Forget(JobStorage storage, string job)
    {
        using var connection = storage.GetConnection();
        using var change = connection.CreateWriteTransaction();
        change.ExpireJob(job, TimeSpan.Zero);
        change.Commit();
    }
}
