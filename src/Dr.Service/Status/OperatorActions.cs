using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Service.Logging;
using Dr.Service.Pruning;
using Dr.Service.Work;
using Microsoft.Extensions.Logging;

namespace Dr.Service.Status;

/// <summary>Actions requested through the web interface or the API. Each is logged with the user's name.</summary>
internal sealed class OperatorActions(
    DrConfiguration configuration,
    IJobSchedule schedule,
    HoldOperations keeping,
    ILogger<OperatorActions> log
)
{
    private const int MaxReasonLength = 200;

    /// <exception cref="DrException">The cluster is unknown, the action is unsupported, or the queue is unavailable. Applies to all actions.</exception>
    public void RunNow(ClusterName cluster, JobKind kind, string who)
    {
        if (!schedule.Kinds.Contains(kind))
        {
            throw new DrException(ErrorCode.Usage, $"this instance does not run jobs of the kind '{kind}'", "");
        }

        log.Asked(who, $"{new JobItem(cluster, kind, default)}");
        schedule.RunNow(Known(cluster), kind);
    }

    /// <summary>Null if the cluster is not paused.</summary>
    public Task<JobPause?> FindPauseAsync(ClusterName cluster, CancellationToken cancellationToken) =>
        schedule.FindPauseAsync(Known(cluster), cancellationToken);

    public Task PauseAsync(ClusterName cluster, string who, CancellationToken cancellationToken)
    {
        log.Asked(who, $"a pause of {cluster}");
        return schedule.PauseAsync(Known(cluster), who, cancellationToken);
    }

    public Task ResumeAsync(ClusterName cluster, string who, CancellationToken cancellationToken)
    {
        log.Asked(who, $"the end of the pause of {cluster}");
        return schedule.ResumeAsync(Known(cluster), cancellationToken);
    }

    public Task HoldAsync(
        ClusterName cluster,
        RecoveryPointId point,
        string because,
        string who,
        CancellationToken cancellationToken
    )
    {
        log.Asked(who, $"a hold of {point}");
        return keeping.HoldAsync(Known(cluster), point, Reason(because), who, cancellationToken);
    }

    public Task ReleaseAsync(
        ClusterName cluster,
        RecoveryPointId point,
        string because,
        string who,
        CancellationToken cancellationToken
    )
    {
        log.Asked(who, $"the release of {point}");
        return keeping.ReleaseAsync(Known(cluster), point, Reason(because), who, cancellationToken);
    }

    private ClusterName Known(ClusterName cluster) => configuration.Cluster(cluster.ToString()).Name;

    private static string Reason(string because) =>
        because.Trim() is { Length: > 0 and <= MaxReasonLength } reason
            ? reason
            : throw new DrException(
                ErrorCode.Usage,
                $"a reason of 1 to {MaxReasonLength} characters is required",
                "enter a short reason for the record"
            );
}
