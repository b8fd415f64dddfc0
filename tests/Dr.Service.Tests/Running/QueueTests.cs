using System.Collections.Concurrent;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Service.Execution;
using Dr.Service.Queues;
using Dr.Service.Work;
using Dr.Testing.CommandLine;
using Hangfire;
using Hangfire.Common;
using Hangfire.InMemory;
using Hangfire.States;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Time.Testing;

namespace Dr.Service.Tests.Running;

/// <summary>How the queue treats many clusters and failures.</summary>
public sealed class QueueTests : IDisposable
{
    private readonly ProgramFixture _fixture = new("queue");

    [Fact]
    public async Task Clusters_run_in_order_within_the_concurrency_limit_and_an_endless_proof_blocks_none()
    {
        var clusters = Enumerable.Range(0, 21).Select(number => ClusterName.Parse($"cluster-{number}")).ToList();
        RunningService.Configure(_fixture, "backup: never, check: never, drill: never", clusters, atOnce: 3);
        var (order, started, now, most) = (new ClusterName[clusters.Count], 0, 0, 0);
        // none ends before all three concurrent jobs have started, so the next three start after them in any thread order
        var threes = clusters.Chunk(3).Select(_ => new TaskCompletionSource()).ToList();
        var check = new ScriptedWork(
            JobKind.Check,
            async (cluster, _) =>
            {
                var here = Interlocked.Increment(ref now);
                most = Math.Max(most, here);
                var place = Interlocked.Increment(ref started) - 1;
                order[place] = cluster;
                if (place % 3 == 2)
                {
                    threes[place / 3].SetResult();
                }

                await threes[place / 3].Task;
                Interlocked.Decrement(ref now);
            }
        );
        var endless = new ScriptedWork(JobKind.Prove, (_, token) => Task.Delay(Timeout.InfiniteTimeSpan, token));
        var verify = new ScriptedWork(JobKind.Verify, (_, _) => Task.CompletedTask);
        await using var service = await RunningService.StartAsync(_fixture, check, verify, endless);
        var queue = service.Get<JobQueue>();

        clusters.ForEach(cluster => queue.RunNow(cluster, JobKind.Prove));
        Assert.All(clusters, cluster => Assert.True(queue.RunNow(cluster, JobKind.Check)));
        Assert.All(clusters, cluster => Assert.True(queue.RunNow(cluster, JobKind.Verify)));
        await service.UntilAsync(
            "every cluster was checked and verified",
            _ => service.Ended.Count == 2 * clusters.Count
        );

        Assert.Equal(3, most);
        Assert.Equal(clusters, order.Chunk(3).SelectMany(three => three.OrderBy(clusters.IndexOf)));
    }

    [Fact]
    public async Task A_failure_is_reported_and_retried_unless_permanent_and_a_held_lease_is_not_reported()
    {
        var (failing, held) = (ClusterName.Parse("failing"), ClusterName.Parse("held"));
        var keyless = ClusterName.Parse("keyless");
        RunningService.Configure(
            _fixture,
            "backup: never, check: never, drill: never",
            [failing, held, keyless],
            atOnce: 2
        );
        var seen = new ConcurrentDictionary<ClusterName, bool>();
        var work = new ScriptedWork(
            JobKind.Check,
            (cluster, _) =>
                !seen.TryAdd(cluster, true) ? Task.CompletedTask
                : cluster == held ? throw new LeaseHeldException("another run is at work", "wait")
                : throw new DrException(
                    cluster == keyless ? ErrorCode.KeyMissing : ErrorCode.Failed,
                    "it does not work",
                    "mend it"
                )
        );
        // The reconciler gets another queue: at some moment after the start, it allows failed jobs to run again.
        await using var service = await RunningService.StartAsync(
            _fixture,
            services =>
                services
                    .RemoveAll<IClusterJob>()
                    .AddSingleton<IClusterJob>(work)
                    .AddSingleton(provider =>
                        ActivatorUtilities.CreateInstance<Reconciler>(provider, IdleQueue.Create())
                    )
        );
        var vain = new JobItem(keyless, JobKind.Check, DateTimeOffset.UtcNow);

        Assert.True(service.Get<JobQueue>().Add(vain));
        service.Get<JobQueue>().RunNow(failing, JobKind.Check);
        service.Get<JobQueue>().RunNow(held, JobKind.Check);
        await service.UntilAsync(
            "both are done",
            _ => service.Ended.Count(outcome => outcome.Result.Code is null) == 2
        );

        await service.UntilRecordedAsync();
        Assert.Equal([ErrorCode.Failed, null], CodesOf(failing));
        Assert.Equal([null], CodesOf(held));
        Assert.Equal([ErrorCode.KeyMissing], CodesOf(keyless));
        Assert.False(service.Get<JobQueue>().Add(vain));
        Assert.True(service.Get<JobQueue>().Add(vain with { DueAt = vain.DueAt.AddSeconds(1) }));

        IEnumerable<ErrorCode?> CodesOf(ClusterName cluster) =>
            service.Ended.Where(outcome => outcome.Item.Cluster == cluster).Select(outcome => outcome.Result.Code);
    }

    [Fact]
    public void A_finally_failed_job_of_any_cluster_is_listed_for_a_day_and_can_be_requeued_at_once()
    {
        using var storage = new InMemoryStorage();
        var client = new BackgroundJobClient(storage);
        var queue = new JobQueue(client, storage, TimeProvider.System);
        var item = new JobItem(ClusterName.Parse("removed"), JobKind.Check, DateTimeOffset.UtcNow);
        queue.Add(item);
        var seen = storage.GetMonitoringApi();
        var failed = seen.EnqueuedJobs(JobQueue.Captures, 0, 1).Single().Key;
        using var connection = storage.GetConnection();
        connection.SetJobParameter(failed, "failures", "6");

        client.ChangeState(failed, new FailedState(new IOException("no network")));

        Assert.NotNull(seen.JobDetails(failed).ExpireAt);
        Assert.True(queue.Add(item));
    }

    [Fact]
    public void A_job_that_the_queue_itself_gave_up_is_forgotten_when_it_is_requeued()
    {
        var storage = new InMemoryStorage();
        var queue = new JobQueue(new BackgroundJobClient(storage), storage, TimeProvider.System);
        var item = new JobItem(ClusterName.Parse("production"), JobKind.Check, DateTimeOffset.UtcNow);
        queue.Add(item);
        var failed = storage.GetMonitoringApi().EnqueuedJobs(JobQueue.Captures, 0, 1).Single().Key;
        using var connection = storage.GetConnection();
        // as Hangfire does if it could not record a job's result: it bypasses our filters
        var hangfire = new BackgroundJobClient(storage, new JobFilterCollection());
        hangfire.ChangeState(failed, new FailedState(new IOException("no network")));
        Assert.Equal(FailedState.StateName, connection.GetStateData(failed).Name);

        Assert.True(queue.Add(item));

        Assert.Equal(DeletedState.StateName, connection.GetStateData(failed).Name);
    }

    [Fact]
    public void A_job_delayed_by_a_clock_that_was_ahead_does_not_block_a_new_one()
    {
        var storage = new InMemoryStorage();
        var client = new BackgroundJobClient(storage);
        var ahead = new JobQueue(client, storage, TimeProvider.System);
        var right = new JobQueue(client, storage, new FakeTimeProvider(DateTimeOffset.UtcNow.AddDays(-1)));
        var item = new JobItem(ClusterName.Parse("production"), JobKind.Prove, DateTimeOffset.UtcNow);

        Assert.True(ahead.Add(item, TimeSpan.FromHours(1)));
        Assert.False(ahead.Add(item));
        Assert.True(right.Add(item));

        var seen = storage.GetMonitoringApi();
        Assert.Equal((1L, 0L), (seen.EnqueuedCount(JobQueue.Proofs), seen.ScheduledCount()));
    }

    [Fact]
    public void A_job_taken_by_a_dead_instance_blocks_a_new_one_only_for_the_maximum_job_duration()
    {
        using var storage = new InMemoryStorage();
        var client = new BackgroundJobClient(storage);
        var clock = new FakeTimeProvider(DateTimeOffset.UtcNow);
        var queue = new JobQueue(client, storage, clock);
        var item = new JobItem(ClusterName.Parse("production"), JobKind.Prove, clock.GetUtcNow());
        queue.Add(item);
        var taken = storage.GetMonitoringApi().EnqueuedJobs(JobQueue.Proofs, 0, 1).Single().Key;
        client.ChangeState(taken, new TakenState(clock.GetUtcNow().UtcDateTime));

        clock.Advance(TimeSpan.FromHours(12));
        Assert.False(queue.Add(item));
        clock.Advance(TimeSpan.FromHours(2));
        Assert.True(queue.Add(item));
    }

    [Fact]
    public void A_proof_is_taken_before_drills_that_fell_due_earlier()
    {
        using var storage = new InMemoryStorage();
        var queue = new JobQueue(new BackgroundJobClient(storage), storage, TimeProvider.System);
        var (cluster, now) = (ClusterName.Parse("production"), DateTimeOffset.UtcNow);
        var queues = JobSlots.ByQueues(new ServiceOptions(), hasVolumes: false)[^1].Queues;
        queue.Add(new JobItem(cluster, JobKind.Drill, now.AddHours(-2)));
        queue.Add(new JobItem(cluster, JobKind.Prove, now));

        using var connection = storage.GetConnection();
        using var taken = connection.FetchNextJob(queues, CancellationToken.None);

        Assert.Equal(nameof(JobKind.Prove), connection.GetJobData(taken.JobId)?.Job?.Args[0]);
        // the in-memory storage takes them in this order, PostgreSQL alphabetically
        Assert.Equal(queues.Order(StringComparer.Ordinal), queues);
    }

    [Fact]
    public void A_manual_request_runs_immediately_even_if_the_job_is_waiting_for_a_retry()
    {
        using var storage = new InMemoryStorage();
        var queue = new JobQueue(new BackgroundJobClient(storage), storage, TimeProvider.System);
        var (cluster, now) = (ClusterName.Parse("production"), DateTimeOffset.UtcNow);
        queue.Add(new JobItem(cluster, JobKind.Backup, now.AddHours(-2)), TimeSpan.FromMinutes(30));

        Assert.True(queue.RunNow(cluster, JobKind.Backup));

        // otherwise a manual backup from an hour ago would satisfy it
        var seen = storage.GetMonitoringApi();
        var wanted = Assert.Single(seen.EnqueuedJobs(JobQueue.Captures, 0, 2)).Value;
        Assert.InRange(Assert.IsType<DateTimeOffset>(wanted?.Job?.Args[2]), now, now.AddMinutes(1));
        Assert.Equal(0L, seen.ScheduledCount());
    }

    [Fact]
    public void Duplicate_job_kinds_are_refused_and_unavailable_ones_are_reported_with_the_reason()
    {
        var check = new ScriptedWork(JobKind.Check, (_, _) => Task.CompletedTask);
        var prove = new ScriptedWork(JobKind.Prove, (_, _) => Task.CompletedTask);
        _fixture.Reconfigure("identities: [identity.age]", "");
        var configuration = DrConfiguration.Read(_fixture.PathOf("dr.yaml"), _ => null);
        var abilities = new JobCapabilities(configuration, new JobRegistry([check, prove]));

        Assert.Throws<ArgumentException>(() => new JobRegistry([check, check]));
        Assert.True(abilities.Has(configuration.Clusters[0], JobKind.Check));
        Assert.False(abilities.Has(configuration.Clusters[0], JobKind.Prove));
        Assert.Contains($"Prove: {configuration.File} names no identity", abilities.Missing);
        Assert.Contains("Drill: this version cannot run it automatically", abilities.Missing);
    }

    public void Dispose() => _fixture.Dispose();

    /// <summary>Mimics Hangfire's own state, which only Hangfire can create.</summary>
    private sealed class TakenState(DateTime at) : IState
    {
        public string Name => ProcessingState.StateName;

        public string Reason => "";

        public bool IsFinal => false;

        public bool IgnoreJobLoadException => false;

        public Dictionary<string, string> SerializeData() => new() { ["StartedAt"] = JobHelper.SerializeDateTime(at) };
    }
}
