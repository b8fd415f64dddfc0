using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Runs;

namespace Dr.Service.Work;

/// <summary>One kind of job. Runs the same use case as the command of the same name.</summary>
internal interface IClusterJob
{
    JobKind Kind { get; }

    /// <summary>Runs the job once. The caller decides whether it is due and what follows it.</summary>
    /// <param name="dueAt">See <see cref="JobItem.DueAt"/>.</param>
    /// <exception cref="DrException">The job produced no result.</exception>
    Task<JobResult> DoAsync(
        ClusterOptions cluster,
        DateTimeOffset dueAt,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    );

    /// <summary>Runs one <see cref="JobItem.Part"/> of the job.</summary>
    Task<JobResult> DoPartAsync(
        ClusterOptions cluster,
        string part,
        DateTimeOffset dueAt,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    ) => DoAsync(cluster, dueAt, progress, cancellationToken);
}
