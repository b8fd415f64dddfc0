using Dr.Service.Work;

namespace Dr.Service.Queues;

/// <summary>Runs the work that the queue delivers. <see cref="RetryAttribute"/> decides from its exception whether to retry.</summary>
internal interface IJobConsumer
{
    Task RunAsync(JobItem item, CancellationToken cancellationToken);
}
