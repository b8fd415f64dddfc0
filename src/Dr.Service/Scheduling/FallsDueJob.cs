using Dr.Application.Configuration;
using Dr.Service.Queues;
using Quartz;

namespace Dr.Service.Scheduling;

/// <summary>Queues a job when its trigger fires.</summary>
internal sealed class FallsDueJob(DrConfiguration configuration, JobQueue queue, TimeProvider clock) : IJob
{
    public ValueTask Execute(IJobExecutionContext context, CancellationToken cancellationToken = default)
    {
        var fired = context.ScheduledFireTimeUtc ?? clock.GetUtcNow();
        if (ClusterTimes.WorkOf(context.Trigger.Key, fired, configuration) is { } item)
        {
            queue.Add(item, item.DueAt - clock.GetUtcNow());
        }

        return ValueTask.CompletedTask;
    }
}
