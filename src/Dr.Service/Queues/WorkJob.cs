using Dr.Service.Work;
using Hangfire;

namespace Dr.Service.Queues;

/// <summary>The Hangfire entry point for one job.</summary>
internal sealed class WorkJob(IJobConsumer consumer)
{
    // By default Hangfire retries every job ten times on its own schedule, and logs each retry.
    [AutomaticRetry(Attempts = 0, LogEvents = false)]
    [Retry(Order = 1)]
    public Task DoAsync(string kind, string cluster, DateTimeOffset dueAt, CancellationToken cancellationToken)
    {
        var item = new JobItem(ClusterName.Parse(cluster), JobKindNames.Parse(kind), dueAt);
        return consumer.RunAsync(item, cancellationToken);
    }

    /// <summary>A separate method, because the queues of earlier releases name the other one with its parameters.</summary>
    [AutomaticRetry(Attempts = 0, LogEvents = false)]
    [Retry(Order = 1)]
    public Task DoPartAsync(
        string kind,
        string cluster,
        DateTimeOffset dueAt,
        string part,
        CancellationToken cancellationToken
    ) =>
        consumer.RunAsync(
            new JobItem(ClusterName.Parse(cluster), JobKindNames.Parse(kind), dueAt, part),
            cancellationToken
        );
}
