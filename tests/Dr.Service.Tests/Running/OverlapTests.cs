using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Proofs;
using Dr.Protection;
using Dr.Service.Execution;
using Dr.Service.Queues;
using Dr.Service.Tests.Pages;
using Dr.Service.Watching;
using Dr.Service.Work;
using Dr.Testing.CommandLine;
using Dr.Testing.Points;
using Dr.Testing.Servers;
using Hangfire;
using Hangfire.Client;
using Hangfire.Common;
using Hangfire.InMemory;
using Hangfire.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dr.Service.Tests.Running;

/// <summary>Two requests for the same job. Each test holds one of them between its check and its action.</summary>
public sealed class OverlapTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_job_that_two_threads_add_at_once_is_queued_once(bool isManual)
    {
        using var storage = new InMemoryStorage();
        var (counted, creation) = (new CountingStorage(storage), new HeldCreation());
        var client = new BackgroundJobClient(storage, new JobFilterCollection { creation });
        var queue = new JobQueue(client, counted, TimeProvider.System);
        var item = new JobItem(ClusterName.Parse("production"), JobKind.Prove, DateTimeOffset.UtcNow);
        var first = Task.Run(() => queue.Add(item));
        await creation.Reached.Task.WaitAsync(Waiting.WaitTimeout);

        var second = new Thread(() => _ = isManual ? queue.RunNow(item.Cluster, item.Kind) : queue.Add(item));
        second.Start();
        // why the count: a thread also waits while the storage answers it
        await Waiting.UntilAsync(
            "the second request has ended, or waits for the first",
            Waiting.WaitTimeout,
            _ =>
                Task.FromResult(
                    !second.IsAlive
                        || (second.ThreadState.HasFlag(ThreadState.WaitSleepJoin) && counted.Connections == 1)
                ),
            CancellationToken.None
        );
        creation.Released.SetResult();

        Assert.True(await first);
        Assert.True(second.Join(Waiting.WaitTimeout));
        Assert.Equal(1, storage.GetMonitoringApi().EnqueuedCount(JobQueue.Proofs));
    }

    [Fact]
    public async Task A_job_that_ends_while_its_duplicate_reads_the_store_is_not_repeated()
    {
        using var fixture = new ProgramFixture("overlap");
        var point = await fixture.Points.PointAsync(new BytesSource("etcd", ("a", [1])));
        // why: the test blocks until the job ends, so it must not continue on the job's thread
        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var (gate, polls) = (new TaskCompletionSource(), new PollObserver());
        var verify = new ScriptedWork(
            JobKind.Verify,
            async (_, _) =>
            {
                started.TrySetResult();
                await gate.Task;
                fixture.Points.Clock.Advance(TimeSpan.FromMinutes(1));
                await fixture.Points.CheckAsync(point, ProofLevel.Opened);
            }
        );
        var tracker = new JobTracker([]);
        await using var run = Create(fixture, verify, tracker, polls);
        var item = new JobItem(point.Cluster, JobKind.Verify, fixture.Points.Clock.GetUtcNow());
        var first = run.RunAsync(item, CancellationToken.None);
        await started.Task.WaitAsync(Waiting.WaitTimeout);
        polls.AfterRead = EndFirst;

        await Assert.ThrowsAsync<LeaseHeldException>(() => run.RunAsync(item, CancellationToken.None));
        EndFirst();

        Assert.Null(await run.RunAsync(item, CancellationToken.None));
        Assert.Single(tracker.Ended);

        void EndFirst()
        {
            gate.TrySetResult();
            Assert.True(first.Wait(Waiting.WaitTimeout));
        }
    }

    private static JobRun Create(ProgramFixture fixture, IClusterJob job, JobTracker tracker, PollObserver polls)
    {
        var clock = fixture.Points.Clock;
        var configuration = DrConfiguration.Read(fixture.PathOf("dr.yaml"), _ => null);
        var catalogs = new ClusterCatalogs(configuration, Unattended.At(fixture.Folder, clock));
        var protection = new ProtectionTracker(configuration, catalogs, clock, [polls]);
        return new JobRun(
            configuration,
            new JobRegistry([job]),
            protection,
            tracker,
            clock,
            NullLogger<JobRun>.Instance
        );
    }

    private sealed class PollObserver : IProtectionObserver
    {
        public Action? AfterRead { get; set; }

        public void Seen(ClusterProtection protection) => AfterRead?.Invoke();
    }

    /// <summary>Holds the first job just before it is stored.</summary>
    private sealed class HeldCreation : IClientFilter
    {
        public TaskCompletionSource Reached { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Released { get; } = new();

        public void OnCreating(CreatingContext context)
        {
            if (Reached.TrySetResult())
            {
                Released.Task.Wait(Waiting.WaitTimeout);
            }
        }

        public void OnCreated(CreatedContext context) { }
    }

    private sealed class CountingStorage(JobStorage storage) : JobStorage
    {
        private int _connections;

        public int Connections => Volatile.Read(ref _connections);

        public override IMonitoringApi GetMonitoringApi() => storage.GetMonitoringApi();

        public override IStorageConnection GetConnection()
        {
            Interlocked.Increment(ref _connections);
            return storage.GetConnection();
        }
    }
}
