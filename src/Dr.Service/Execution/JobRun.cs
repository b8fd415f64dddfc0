using System.Collections.Concurrent;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Findings;
using Dr.Service.Logging;
using Dr.Service.Watching;
using Dr.Service.Work;
using Microsoft.Extensions.Logging;

namespace Dr.Service.Execution;

/// <summary>Runs one job, unless the store shows that it is done, and records the outcome on the board.</summary>
internal sealed class JobRun(
    DrConfiguration configuration,
    JobRegistry register,
    ProtectionTracker protection,
    JobTracker tracker,
    TimeProvider clock,
    ILogger<JobRun> log
) : IAsyncDisposable
{
    // A hung job would block its cluster forever. The longest known job, a full proof, takes a fraction of this.
    private static readonly TimeSpan s_limit = TimeSpan.FromHours(12);

    // Releasing the lease is retried for three minutes if the store is unavailable.
    private static readonly TimeSpan s_ending = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan s_checkInterval = TimeSpan.FromMinutes(5);

    // Stays below the kill timeout of service managers, even after the queue has waited as long for jobs that hold a slot.
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(20);

    private readonly CancellationTokenSource _end = new();
    private readonly ConcurrentDictionary<JobItem, Task<JobResult>> _placeless = new();
    private readonly ConcurrentDictionary<(ClusterName, JobKind, string?), bool> _claimed = new();
    private readonly Lock _leaving = new();

    /// <returns>Null if there was nothing to do.</returns>
    /// <exception cref="LeaseHeldException">Another run is doing the job, or this one continues without its slot.</exception>
    /// <exception cref="Exception">The job failed or the process is stopping. The job must be retried.</exception>
    public async Task<JobResult?> RunAsync(JobItem item, CancellationToken cancellationToken)
    {
        // Claimed before the store is read. Otherwise a duplicate could read it before this job ends, and start afterwards.
        var key = item.Key;
        if (!_claimed.TryAdd(key, true))
        {
            throw new LeaseHeldException($"the {item} is already running here", "wait for it to finish");
        }

        try
        {
            return await RunUnlessDoneAsync(item, cancellationToken);
        }
        finally
        {
            _claimed.TryRemove(key, out _);
        }
    }

    /// <summary>Cancels the jobs that run without a slot and lets them stop cleanly. Nothing else waits for them.</summary>
    public async ValueTask DisposeAsync()
    {
        // Not awaited directly, because a hung job may also block the cancellation.
        var ended = Task.WhenAll(_placeless.Values.Append<Task>(_end.CancelAsync()));
        await Task.WhenAny(ended, Task.Delay(s_timeout, clock, CancellationToken.None));
        _end.Dispose();
    }

    private async Task<JobResult?> RunUnlessDoneAsync(JobItem item, CancellationToken cancellationToken)
    {
        // Ignores the due time, so that a manual request does not start a second copy.
        if (_placeless.Any(other => other.Key with { DueAt = item.DueAt } == item && !other.Value.IsCompleted))
        {
            throw GoesOn(item);
        }

        // The queue does not know the outcome, and would keep repeating a job that leaves no record in the store.
        if (_placeless.TryRemove(item, out var silent))
        {
            return await silent;
        }

        var cluster =
            configuration.Clusters.FirstOrDefault(cluster => cluster.Name == item.Cluster) ?? throw Unknown(item);
        if (!register.Has(item.Kind) || await IsDoneAsync(cluster, item, cancellationToken))
        {
            return null;
        }

        var late = LateBackupCheck.Of(item, cluster, protection.Find(cluster.Name), clock.GetUtcNow());
        var running = tracker.Begin(item, clock.GetUtcNow());
        var work = ReportAsync(cluster, running, late, cancellationToken);
        await AwaitSilenceAsync(work, running);
        return await work;
    }

    private async Task<JobResult> ReportAsync(
        ClusterOptions cluster,
        RunningJob running,
        IReadOnlyList<Finding> late,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var result = await DoAsync(cluster, running, cancellationToken);
            End(running, result with { Findings = [.. late, .. result.Findings] });
            return result;
        }
        catch (Exception) when (cancellationToken.IsCancellationRequested || _end.IsCancellationRequested)
        {
            End(running, new JobResult(ErrorCode.Cancelled, "this instance is stopping; the job will be restarted"));
            throw;
        }
        catch (Exception exception)
        {
            End(running, JobResult.Failure(exception) with { Findings = [.. late] });
            throw;
        }
    }

    private async Task<JobResult> DoAsync(
        ClusterOptions cluster,
        RunningJob running,
        CancellationToken cancellationToken
    )
    {
        // A copy may take days. It has its own limit, which counts the time without progress.
        var isLimited = running.Item.Namespace is null;
        using var limit = new CancellationTokenSource(isLimited ? s_limit : Timeout.InfiniteTimeSpan, clock);
        using var any = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, limit.Token, _end.Token);
        var token = any.Token;
        var (_, kind, dueAt, part) = running.Item;
        var job = register.Of(kind);
        // A call to a lost file system can block without being cancellable. It may block a thread, but not the cluster.
        var work = Task.Run(
            () =>
                part is null
                    ? job.DoAsync(cluster, dueAt, running, token)
                    : job.DoPartAsync(cluster, part, dueAt, running, token),
            cancellationToken
        );
        try
        {
            return await work.WaitAsync(
                isLimited ? s_limit + s_ending : Timeout.InfiniteTimeSpan,
                clock,
                CancellationToken.None
            );
        }
        catch (Exception exception) when (limit.IsCancellationRequested)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"the {running.Item} did not end within {s_limit.TotalHours} hours",
                "run it manually to find the step that hangs; if a file system hung, restart dr-service",
                exception
            );
        }
    }

    /// <summary>Waits until the job ends or has reported no progress for a long time.</summary>
    /// <exception cref="LeaseHeldException">The job continues, and its slot is released.</exception>
    private async Task AwaitSilenceAsync(Task<JobResult> work, RunningJob running)
    {
        var silence = TimeSpan.Zero;
        while (await Task.WhenAny(work, Task.Delay(s_checkInterval, clock, CancellationToken.None)) != work)
        {
            silence = running.HasMoved() ? TimeSpan.Zero : silence + s_checkInterval;
            if (silence >= RunningJob.Silence && TryLeave(running.Item, work))
            {
                log.WorkSilent($"{running.Item}", RunningJob.Silence.TotalMinutes);
                throw GoesOn(running.Item);
            }
        }
    }

    // A proof loads the whole machine, even while it silently compares one table for an hour. Only one may run without a slot.
    private bool TryLeave(JobItem item, Task<JobResult> work)
    {
        lock (_leaving)
        {
            if (IsRestore(item) && _placeless.Any(other => IsRestore(other.Key) && !other.Value.IsCompleted))
            {
                return false;
            }

            _placeless[item] = work;
            return true;
        }
    }

    private static bool IsRestore(JobItem item) => item.Kind is JobKind.Prove or JobKind.Drill;

    private static LeaseHeldException GoesOn(JobItem item) =>
        new($"the {item} reports no progress but is still running", "wait for it to finish");

    // A failure, because a successful job is not repeated, and another instance may have a newer dr.yaml with this cluster.
    private DrException Unknown(JobItem item) =>
        new(
            ErrorCode.Failed,
            $"cannot run the {item}: {configuration.File} had no such cluster when this instance read it",
            "reload every instance that shares the queue; the job is retried automatically"
        );

    // False if the store is unreadable: the job itself then reports a better error.
    private async Task<bool> IsDoneAsync(ClusterOptions cluster, JobItem item, CancellationToken cancellationToken) =>
        JobEvidence.Knows(item.Kind)
        && await protection.RefreshAsync(cluster, cancellationToken) is { } seen
        && JobEvidence.IsDone(item, seen, clock.GetUtcNow());

    private void End(RunningJob running, JobResult result) =>
        tracker.End(new JobOutcome(running.Item, running.StartedAt, clock.GetUtcNow(), result));
}
