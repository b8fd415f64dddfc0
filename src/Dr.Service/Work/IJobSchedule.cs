using Dr.Errors;

namespace Dr.Service.Work;

/// <summary>The parts of the schedule that operators can view and change.</summary>
internal interface IJobSchedule
{
    /// <summary>The jobs that can be started on request.</summary>
    IReadOnlyList<JobKind> Kinds { get; }

    /// <summary>The next scheduled jobs, soonest first; empty while the cluster is paused. Does not block.</summary>
    IReadOnlyList<JobItem> Next(ClusterName cluster);

    /// <summary>Null if the cluster is not paused. The value may be a few minutes old. Does not block.</summary>
    JobPause? PauseOf(ClusterName cluster);

    /// <summary>Null if the cluster is not paused.</summary>
    /// <exception cref="DrException">The pause state cannot be read.</exception>
    Task<JobPause?> FindPauseAsync(ClusterName cluster, CancellationToken cancellationToken);

    /// <summary>Queues the job without waiting for it. The board shows its progress.</summary>
    /// <exception cref="DrException">It could not be put into the queue.</exception>
    void RunNow(ClusterName cluster, JobKind kind);

    /// <summary>Stops scheduling jobs for the cluster until it is resumed.</summary>
    Task PauseAsync(ClusterName cluster, string who, CancellationToken cancellationToken);

    Task ResumeAsync(ClusterName cluster, CancellationToken cancellationToken);
}
