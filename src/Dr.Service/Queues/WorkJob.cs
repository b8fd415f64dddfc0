using Dr.Service.Work;
using Hangfire;

namespace Dr.Service.Queues;

/// <summary>The Hangfire entry point for one job.</summary>
// By default Hangfire retries every job ten times on its own schedule, and logs each retry.
[AutomaticRetry(Attempts = 0, LogEvents = false)]
[Retry(Order = 1)]
internal sealed class WorkJob(IJobConsumer consumer)
{
    public Task DoAsync(string kind, string cluster, DateTimeOffset dueAt, CancellationToken cancellationToken) =>
        DoPartAsync(kind, cluster, dueAt, null, cancellationToken);

    /// <summary>A separate method, because the queues of earlier releases name the other one with its parameters.</summary>
    public Task DoPartAsync(
        string kind,
        string cluster,
        DateTimeOffset dueAt,
        string? part,
        CancellationToken cancellationToken
    ) => consumer.RunAsync(new(ClusterName.Parse(cluster), JobKindNames.Parse(kind), dueAt, part), cancellationToken);
}
