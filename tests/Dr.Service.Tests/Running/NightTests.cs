using Dr.Application.Configuration;
using Dr.Proofs;
using Dr.Service.Alerts;
using Dr.Service.Queues;
using Dr.Service.Tests.Pages;
using Dr.Service.Watching;
using Dr.Service.Work;
using Dr.Testing.Servers;
using Dr.Testing.Stores;
using Hangfire;
using Hangfire.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Time.Testing;

namespace Dr.Service.Tests.Running;

/// <summary>The scheduled jobs of the service, computed from a real store.</summary>
public sealed class NightTests : IDisposable
{
    private readonly NightFixture _fixture = new();

    [Fact]
    public async Task Three_missed_nights_cause_one_backup_marked_as_late_and_the_other_jobs_follow_once()
    {
        await _fixture.BackupAsync(new FakeTimeProvider(DateTimeOffset.UtcNow.AddDays(-3)), CancellationToken.None);
        await _fixture.ProveAsync(ProofLevel.Opened, CancellationToken.None);
        await _fixture.ProveAsync(ProofLevel.Proven, CancellationToken.None);
        JobKind[] all = [JobKind.Backup, JobKind.Verify, JobKind.Prove, JobKind.Prune];

        using var log = new StringWriter();
        await using (var service = await RunningService.StartAsync(_fixture.Programs, log, _fixture.Works))
        {
            await service.UntilAsync("the newest point is proven and the others pruned", IsOver);

            Assert.Equal(all, service.Ended.Select(outcome => outcome.Item.Kind));
            var late = Assert.Single(service.Ended[0].Result.Findings);
            Assert.Equal("schedule.late", late.Code);
            Assert.Contains("3 scheduled times passed", late.Message, StringComparison.Ordinal);
            Assert.Contains("3 scheduled times passed", await service.ReadPageAsync("/work"), StringComparison.Ordinal);
        }

        Assert.Contains("(schedule.late)", log.ToString(), StringComparison.Ordinal);
        // the first service's memory is gone, but the store remains
        Directory.Delete(_fixture.Programs.PathOf("state"), recursive: true);
        var point = (await _fixture.ListAsync())[0];
        await using (var next = await RunningService.StartAsync(_fixture.Programs, _fixture.Works))
        {
            await next.UntilAsync("it has read the store", service => _fixture.SeenBy(service) is not null);
            next.Get<JobQueue>().RunNow(_fixture.Points.Layout.Cluster, JobKind.Prune);
            await next.UntilAsync("it does what it is told", service => service.Ended.Count > 0);

            Assert.Equal([JobKind.Prune], next.Ended.Select(outcome => outcome.Item.Kind));
            Assert.Equal(point, (await _fixture.ListAsync())[0]);
        }

        bool IsOver(RunningService service) =>
            service.Ended.Count >= all.Length && _fixture.SeenBy(service)?.Newest is { State: PointState.Proven };
    }

    [Fact]
    public async Task A_drill_interrupted_by_a_machine_failure_is_rerun_once_by_the_next_service()
    {
        _fixture.Programs.Reconfigure(
            "check: never, drill: never",
            $"check: never, drill: 30 {DateTimeOffset.UtcNow.AddHours(-2).Hour} * * *"
        );
        await _fixture.BackupAsync(new FakeTimeProvider(DateTimeOffset.UtcNow.AddDays(-3)), CancellationToken.None);
        var point = await _fixture.Points.Catalog.OpenAsync((await _fixture.ListAsync())[0], CancellationToken.None);
        var drill = new ScriptedWork(JobKind.Drill, (_, _) => _fixture.Points.DrillAsync(point, DateTimeOffset.UtcNow));

        await using (var service = await RunningService.StartAsync(_fixture.Programs, [.. _fixture.Works, drill]))
        {
            await service.UntilAsync("the drill was held", service => Drills(service) == 1);
            await service.UntilAsync(
                "the store was read since",
                service => _fixture.SeenBy(service)?.DrilledAt is not null
            );
        }

        Directory.Delete(_fixture.Programs.PathOf("state"), recursive: true);
        await using var next = await RunningService.StartAsync(_fixture.Programs, [.. _fixture.Works, drill]);
        await next.UntilAsync("it has read the store", service => _fixture.SeenBy(service) is not null);
        next.Get<JobQueue>().RunNow(_fixture.Points.Layout.Cluster, JobKind.Prune);
        await next.UntilAsync("it does what it is told", service => service.Ended.Count > 0);
        Assert.Equal(0, Drills(next));

        static int Drills(RunningService service) => service.Ended.Count(outcome => outcome.Item.Kind == JobKind.Drill);
    }

    [Fact]
    public async Task A_prune_with_its_own_schedule_runs_on_it_and_not_after_a_proof()
    {
        _fixture.Programs.Reconfigure("drill: never", "drill: never, prune: '* * * * * ?'");
        await using var service = await RunningService.StartAsync(_fixture.Programs, _fixture.Works);
        await service.UntilAsync("a proof has ended", _ => DueTimes(JobKind.Prove).Any());
        var proven = DateTimeOffset.UtcNow;

        await service.UntilAsync("a later prune has ended", _ => DueTimes(JobKind.Prune).Any(due => due > proven));

        // why: scheduled times are whole seconds, and a proof ends at any time
        Assert.All(DueTimes(JobKind.Prune), due => Assert.Equal(0, due.Ticks % TimeSpan.TicksPerSecond));

        IEnumerable<DateTimeOffset> DueTimes(JobKind kind) =>
            service.Ended.Where(outcome => outcome.Item.Kind == kind).Select(outcome => outcome.Item.DueAt);
    }

    [Fact]
    public async Task An_inconclusive_proof_is_not_retried_all_day()
    {
        _fixture.Works[2] = new ScriptedWork(JobKind.Prove, (_, _) => Task.CompletedTask);
        await using var service = await RunningService.StartAsync(_fixture.Programs, _fixture.Works);
        await service.UntilAsync("the night is over", service => service.Ended.Count >= _fixture.Works.Length);
        await service.UntilRecordedAsync();
        var proof = Assert.Single(service.Ended, outcome => outcome.Item.Kind == JobKind.Prove).Item;
        var queue = service.Get<JobQueue>();

        Assert.False(queue.Add(proof));
        Assert.True(queue.Add(proof with { DueAt = proof.DueAt.AddSeconds(1) }));
    }

    [Fact]
    public async Task A_job_refused_until_the_queue_records_the_end_of_the_last_one_runs_after_the_next_poll()
    {
        var end = new HeldEnd();
        await using var service = await RunningService.StartAsync(
            _fixture.Programs,
            services =>
                services.RemoveAll<IClusterJob>().AddSingleton(_fixture.Works[0]).AddSingleton<IJobObserver>(end)
        );
        await service.UntilAsync("the backup has ended", service => service.Ended.Count > 0);
        var lost = _fixture.Points.Layout.Manifest(Assert.Single(await _fixture.ListAsync()));
        await _fixture.Points.Store.DeleteAsync(lost, CancellationToken.None);

        var isAdded = service.Get<JobQueue>().Add(service.Ended[0].Item);
        end.Released.SetResult();
        await service.UntilRecordedAsync();
        var cluster = service.Get<DrConfiguration>().Clusters[0];
        await service.Get<ProtectionTracker>().RefreshAsync(cluster, CancellationToken.None);
        await service.UntilAsync("the second backup has ended", service => service.Ended.Count > 1);

        Assert.False(isAdded);
        Assert.Single(await _fixture.ListAsync());
    }

    [Fact]
    public async Task A_job_running_at_shutdown_is_cancelled_without_an_alert_and_rerun_at_the_next_start()
    {
        var started = new TaskCompletionSource();
        var endless = new ScriptedWork(
            JobKind.Backup,
            (_, token) =>
            {
                started.TrySetResult();
                return Task.Delay(Timeout.InfiniteTimeSpan, token);
            }
        );
        var service = await RunningService.StartAsync(_fixture.Programs, endless);
        var tracker = service.Get<JobTracker>();
        await started.Task.WaitAsync(Waiting.WaitTimeout);
        await service.DisposeAsync();
        Assert.Empty(tracker.Ended);
        Assert.Empty(tracker.Running);

        await using var next = await RunningService.StartAsync(_fixture.Programs, _fixture.Works[0]);
        await next.UntilAsync("the point is there", service => service.Ended.Count > 0);

        Assert.Null(Assert.Single(next.Ended).Result.Code);
        Assert.Single(await _fixture.ListAsync());
    }

    [Fact]
    public async Task Of_two_independent_services_one_takes_the_backup_and_the_other_does_not_alert()
    {
        var (script, gate) = (new FaultScript(), new TaskCompletionSource());
        script.On(StoreVerb.Put, about: "snapshot.db").HoldUntil(gate.Task);
        var store = new FaultyObjectStore(_fixture.Points.Store, script);
        var backup = new ScriptedWork(
            JobKind.Backup,
            (_, token) => _fixture.BackupAsync(TimeProvider.System, token, store)
        );
        await using var one = await RunningService.StartAsync(_fixture.Programs, backup);
        _fixture.Programs.Reconfigure("state: state", "state: other");
        await using var other = await RunningService.StartAsync(_fixture.Programs, backup);
        RunningService[] both = [one, other];

        await other.UntilAsync("one met the lease", _ => both.Any(service => QueueOf(service).ScheduledCount() > 0));
        gate.SetResult();
        await other.UntilAsync("both are done", _ => both.All(service => QueueOf(service).SucceededListCount() > 0));

        Assert.Null(Assert.Single(both.SelectMany(service => service.Ended)).Result.Code);
        Assert.Single(await _fixture.ListAsync());
        foreach (var dispatcher in both.Select(service => service.Get<AlertDispatcher>()))
        {
            await dispatcher.TurnAsync(CancellationToken.None);
            Assert.DoesNotContain(
                dispatcher.Memory.Open.Values,
                open => open.Alert.Code.StartsWith("work.", StringComparison.Ordinal)
            );
        }

        static IMonitoringApi QueueOf(RunningService service) => service.Get<JobStorage>().GetMonitoringApi();
    }

    public void Dispose() => _fixture.Dispose();

    /// <summary>Holds a job after its end is reported, before the queue records it.</summary>
    private sealed class HeldEnd : IJobObserver
    {
        public TaskCompletionSource Released { get; } = new();

        public void Ended(JobOutcome outcome) => Released.Task.Wait(Waiting.WaitTimeout);
    }
}
