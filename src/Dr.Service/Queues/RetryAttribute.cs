using Dr.Errors;
using Dr.Service.Work;
using Hangfire.Common;
using Hangfire.InMemory;
using Hangfire.States;
using Hangfire.Storage;

namespace Dr.Service.Queues;

/// <summary>Decides whether and when a failed job is retried.</summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class RetryAttribute : JobFilterAttribute, IElectStateFilter, IApplyStateFilter
{
    // The record keeps the queue from repeating the job. Most schedules have a new due time within a day.
    private static readonly TimeSpan s_vainIsKept = TimeSpan.FromDays(1);

    // For transient failures: a dropped connection, a restarting member, a network outage.
    private static readonly TimeSpan[] s_soon = InMinutes(0.1, 1, 5, 15, 30, 60);

    // Each attempt loads the whole machine for minutes, so wait until something may have changed.
    private static readonly TimeSpan[] s_rarely = InMinutes(10, 30, 60);

    // Another run holds the lease. That is not a failure and may last for hours, so the last interval repeats indefinitely.
    private static readonly TimeSpan[] s_held = InMinutes(0.1, 1, 5);

    // Another instance may have the missing key or setting. Any free instance takes the next attempt, so several are needed to reach it.
    private const int Elsewhere = 6;
    private static readonly TimeSpan s_elsewhere = TimeSpan.FromMinutes(5);

    public void OnStateElection(ElectStateContext context)
    {
        if (context.CandidateState is not FailedState { Exception: var reason })
        {
            return;
        }

        if (
            reason is DrException { Code: ErrorCode.Usage or ErrorCode.KeyMissing }
            && context.Storage is not InMemoryStorage
            && Count(context, "lacking") <= Elsewhere
        )
        {
            context.CandidateState = new ScheduledState(s_elsewhere) { Reason = reason.Message };
            return;
        }

        // A missing key or a pause does not resolve itself. Deleted means no retry for this due time, unless Reconsider is called.
        if (reason is DrException { Code: ErrorCode.Usage or ErrorCode.KeyMissing or ErrorCode.Cancelled })
        {
            context.CandidateState = new DeletedState { Reason = "it cannot succeed without operator action" };
            return;
        }

        if (reason is LeaseHeldException)
        {
            var wait = s_held[Math.Min(Count(context, "held"), s_held.Length) - 1];
            context.CandidateState = new ScheduledState(wait) { Reason = reason.Message };
            return;
        }

        var reported = context.BackgroundJob.Job.Args;
        var item = new JobItem(
            ClusterName.Parse((string)reported[1]),
            JobKindNames.Parse((string)reported[0]),
            default,
            reported.ElementAtOrDefault(3) as string
        );
        var waits = item.Kind is JobKind.Prove or JobKind.Drill ? s_rarely : s_soon;
        var failures = Count(context, "failures");
        if (failures <= waits.Length)
        {
            context.CandidateState = new ScheduledState(waits[failures - 1]) { Reason = $"failed {failures} times" };
            return;
        }

        // A failed job would be listed forever if no dr.yaml has the cluster any more. An instance that still has the cluster
        // queues the job again from the store, so the queue must not remember it as unable to succeed.
        context.CandidateState = new DeletedState { Reason = $"failed {failures} times" };
        context.Transaction.RemoveHash(JobQueue.KeyOf(item));
    }

    public void OnStateApplied(ApplyStateContext context, IWriteOnlyTransaction transaction)
    {
        if (context.NewState is DeletedState)
        {
            context.JobExpirationTimeout = s_vainIsKept;
        }
    }

    public void OnStateUnapplied(ApplyStateContext context, IWriteOnlyTransaction transaction) { }

    private static int Count(ElectStateContext context, string what)
    {
        var times = context.GetJobParameter<int>(what) + 1;
        context.SetJobParameter(what, times);
        return times;
    }

    private static TimeSpan[] InMinutes(params double[] minutes) => [.. minutes.Select(TimeSpan.FromMinutes)];
}
