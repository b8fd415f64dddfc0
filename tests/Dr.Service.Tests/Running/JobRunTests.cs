using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Runs;
using Dr.Service.Backups;
using Dr.Service.Execution;
using Dr.Service.Watching;
using Dr.Service.Work;
using Dr.Testing.CommandLine;
using Dr.Testing.Points;
using Dr.Testing.Servers;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dr.Service.Tests.Running;

/// <summary>One job, without queue or schedule, on a test clock.</summary>
public sealed class JobRunTests : IDisposable
{
    private readonly ProgramFixture _fixture = new("work");
    private readonly JobTracker _tracker = new([]);
    private readonly ProgramEnvironment _environment;
    private readonly DrConfiguration _configuration;
    private readonly ClusterCatalogs _catalogs;
    private readonly ProtectionTracker _protection;

    public JobRunTests()
    {
        _environment = Unattended.At(_fixture.Folder, _fixture.Points.Clock);
        _configuration = DrConfiguration.Read(_fixture.PathOf("dr.yaml"), _ => null);
        _catalogs = new ClusterCatalogs(_configuration, _environment);
        _protection = new ProtectionTracker(_configuration, _catalogs, _environment.Clock, []);
    }

    [Fact]
    public async Task A_job_completed_since_it_became_due_is_not_repeated()
    {
        var run = Create(
            new ScriptedWork(JobKind.Backup, (_, _) => _fixture.Points.PointAsync(new BytesSource("etcd", ("a", [1]))))
        );
        var tonight = new JobItem(_fixture.Points.Layout.Cluster, JobKind.Backup, _fixture.Points.Clock.GetUtcNow());

        Assert.NotNull(await run.RunAsync(tonight, CancellationToken.None));
        _fixture.Points.Clock.Advance(TimeSpan.FromHours(1));
        Assert.Null(await run.RunAsync(tonight, CancellationToken.None));
        Assert.Single(_tracker.Ended);
        Assert.NotNull(await run.RunAsync(tonight with { DueAt = tonight.DueAt.AddHours(1) }, CancellationToken.None));
    }

    [Fact]
    public async Task A_job_for_a_cluster_that_this_instance_does_not_know_yet_is_left_for_a_retry()
    {
        var run = Create(new ScriptedWork(JobKind.Prove, (_, _) => Task.CompletedTask));
        var proof = new JobItem(ClusterName.Parse("new-one"), JobKind.Prove, _fixture.Points.Clock.GetUtcNow());

        var reported = await Assert.ThrowsAsync<DrException>(() => run.RunAsync(proof, CancellationToken.None));

        Assert.Equal(ErrorCode.Failed, reported.Code);
    }

    [Fact]
    public async Task A_backup_is_not_repeated_if_another_run_took_it_between_the_store_poll_and_the_lease()
    {
        var dueAt = _fixture.Points.Clock.GetUtcNow();
        await _fixture.Points.PointAsync(new BytesSource("etcd", ("a", [1])));
        var backup = new BackupJob(_configuration, _environment, _catalogs, IdleQueue.Create());

        await Assert.ThrowsAsync<LeaseHeldException>(() =>
            backup.DoAsync(_configuration.Clusters[0], dueAt, _fixture.Points.Silent, CancellationToken.None)
        );

        Assert.Single((await _fixture.Points.Catalog.ListAsync(CancellationToken.None)).Points);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_hanging_job_frees_its_slot_and_is_abandoned_after_half_a_day(bool canBeEnded)
    {
        await using var run = Create(Endless(canBeEnded));
        var item = new JobItem(_fixture.Points.Layout.Cluster, JobKind.Check, _fixture.Points.Clock.GetUtcNow());
        var place = run.RunAsync(item, CancellationToken.None);
        await PassUntilAsync("its place is free", () => place.IsCompleted);

        await Assert.ThrowsAsync<LeaseHeldException>(() => place);
        var again = item with { DueAt = item.DueAt.AddMinutes(1) };
        await Assert.ThrowsAsync<LeaseHeldException>(() => run.RunAsync(again, CancellationToken.None));
        Assert.Equal(item, Assert.Single(_tracker.Running).Item);
        Assert.Empty(_tracker.Ended);

        await PassUntilAsync("it is given up", () => _tracker.Ended.Count > 0);
        Assert.Contains("did not end within 12 hours", _tracker.Ended[0].Result.Text, StringComparison.Ordinal);
        Assert.Empty(_tracker.Running);
    }

    [Fact]
    public async Task A_progressing_job_keeps_its_slot_and_is_abandoned_after_half_a_day()
    {
        await using var run = Create(Endless(canBeEnded: true));
        var item = new JobItem(_fixture.Points.Layout.Cluster, JobKind.Check, _fixture.Points.Clock.GetUtcNow());
        var place = run.RunAsync(item, CancellationToken.None);
        await PassUntilAsync(
            "it is given up",
            () =>
            {
                _tracker.Running.FirstOrDefault()?.Report(new RunEvent("copy", RunEventKind.Progressed, "", 1));
                return place.IsCompleted;
            }
        );

        var reported = await Assert.ThrowsAsync<DrException>(() => place);
        Assert.Contains("did not end within 12 hours", reported.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Only_one_hanging_proof_or_drill_at_a_time_frees_its_slot()
    {
        var end = new TaskCompletionSource();
        var proof = new ScriptedWork(JobKind.Prove, (_, token) => end.Task.WaitAsync(token));
        await using var run = Create(proof, Endless(canBeEnded: true, JobKind.Drill));
        var item = new JobItem(_fixture.Points.Layout.Cluster, JobKind.Prove, _fixture.Points.Clock.GetUtcNow());
        var first = run.RunAsync(item, CancellationToken.None);
        await PassUntilAsync("the place of the proof is free", () => first.IsCompleted);
        await Assert.ThrowsAsync<LeaseHeldException>(() => first);

        var second = run.RunAsync(item with { Kind = JobKind.Drill }, CancellationToken.None);
        var later = _fixture.Points.Clock.GetUtcNow().AddHours(2);
        await PassUntilAsync("hours have passed", () => _fixture.Points.Clock.GetUtcNow() > later);
        Assert.False(second.IsCompleted);

        end.SetResult();
        await PassUntilAsync("the place of the drill is free", () => second.IsCompleted);
        await Assert.ThrowsAsync<LeaseHeldException>(() => second);
    }

    [Fact]
    public async Task A_retry_gets_the_result_of_a_job_that_finished_without_its_slot_and_does_not_rerun_it()
    {
        var (end, times) = (new TaskCompletionSource(), 0);
        var proof = new ScriptedWork(
            JobKind.Prove,
            (_, token) =>
            {
                times++;
                return end.Task.WaitAsync(token);
            }
        );
        await using var run = Create(proof);
        var item = new JobItem(_fixture.Points.Layout.Cluster, JobKind.Prove, _fixture.Points.Clock.GetUtcNow());
        var place = run.RunAsync(item, CancellationToken.None);
        await PassUntilAsync("its place is free", () => place.IsCompleted);
        await Assert.ThrowsAsync<LeaseHeldException>(() => place);
        await Assert.ThrowsAsync<LeaseHeldException>(() => run.RunAsync(item, CancellationToken.None));
        var now = item with { DueAt = _fixture.Points.Clock.GetUtcNow() };
        await Assert.ThrowsAsync<LeaseHeldException>(() => run.RunAsync(now, CancellationToken.None));

        // it leaves no record in the store, as when a program needed for a full proof is missing
        end.SetResult();
        await PassUntilAsync(
            "its end is heard",
            () => run.RunAsync(item, CancellationToken.None).IsCompletedSuccessfully
        );

        Assert.Equal(1, times);
    }

    [Fact]
    public async Task A_job_running_without_its_slot_stops_cleanly_before_the_service_ends()
    {
        var (reported, undone) = (new TaskCompletionSource(), new TaskCompletionSource());
        var work = new ScriptedWork(
            JobKind.Check,
            async (_, token) =>
            {
                await using var end = token.Register(reported.SetResult);
                await undone.Task;
            }
        );
        var run = Create(work);
        var item = new JobItem(_fixture.Points.Layout.Cluster, JobKind.Check, _fixture.Points.Clock.GetUtcNow());
        var place = run.RunAsync(item, CancellationToken.None);
        await PassUntilAsync("its place is free", () => place.IsCompleted);
        await Assert.ThrowsAsync<LeaseHeldException>(() => place);

        var ending = run.DisposeAsync().AsTask();
        await reported.Task.WaitAsync(Waiting.WaitTimeout);
        Assert.False(ending.IsCompleted);
        undone.SetResult();
        await ending;

        Assert.Empty(_tracker.Running);
    }

    [Fact]
    public void A_finding_that_repeats_every_night_is_kept_in_memory_once()
    {
        var now = _fixture.Points.Clock.GetUtcNow();
        var item = new JobItem(_fixture.Points.Layout.Cluster, JobKind.Backup, now);
        for (var night = 0; night < 2; night++)
        {
            Finding[] findings = [new(Severity.Notice, "objects.leak", $"{item.Cluster}", "a password")];
            _tracker.End(new JobOutcome(item, now, now, new JobResult(null, "done") { Findings = findings }));
        }

        Assert.Same(_tracker.Ended[0].Result.Findings[0], _tracker.Ended[1].Result.Findings[0]);
    }

    public void Dispose() => _fixture.Dispose();

    private static ScriptedWork Endless(bool canBeEnded, JobKind kind = JobKind.Check) =>
        new(kind, (_, token) => Task.Delay(Timeout.InfiniteTimeSpan, canBeEnded ? token : CancellationToken.None));

    /// <summary>Advances the clock by minutes until the condition holds.</summary>
    private Task PassUntilAsync(string what, Func<bool> condition) =>
        Waiting.UntilAsync(
            what,
            Waiting.WaitTimeout,
            _ =>
            {
                var isSo = condition();
                _fixture.Points.Clock.Advance(TimeSpan.FromMinutes(10));
                return Task.FromResult(isSo);
            },
            CancellationToken.None
        );

    private JobRun Create(params IClusterJob[] works) =>
        new(
            _configuration,
            new JobRegistry(works),
            _protection,
            _tracker,
            _fixture.Points.Clock,
            NullLogger<JobRun>.Instance
        );
}
