using Dr.Pipelines;

namespace Dr.Sources.Volumes.Gateway;

/// <summary>Orders or measures the reads of a repository's data from the store.</summary>
internal interface IPackReads : ITap
{
    /// <param name="read">Sends these bytes to restic.</param>
    Task RunAsync(long bytes, Func<Task> read, CancellationToken cancellationToken);
}
