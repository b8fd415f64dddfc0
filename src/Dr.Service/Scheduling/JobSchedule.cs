using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Service.Queues;
using Dr.Service.Work;

namespace Dr.Service.Scheduling;

/// <summary>The operator's view of the timetable and the queue.</summary>
internal sealed class JobSchedule(
    DrConfiguration configuration,
    JobCapabilities abilities,
    Timetable timetable,
    Pauses pauses,
    JobQueue queue
) : IJobSchedule
{
    public IReadOnlyList<JobKind> Kinds => abilities.Kinds;

    public IReadOnlyList<JobItem> Next(ClusterName cluster) =>
        pauses.Has(cluster) ? [] : timetable.Next(configuration.Cluster(cluster.ToString()));

    public JobPause? PauseOf(ClusterName cluster) => pauses.Of(cluster);

    public Task<JobPause?> FindPauseAsync(ClusterName cluster, CancellationToken cancellationToken) =>
        pauses.FindAsync(cluster, cancellationToken);

    public void RunNow(ClusterName cluster, JobKind kind)
    {
        if (!queue.RunNow(cluster, kind))
        {
            throw new LeaseHeldException(
                $"the {new JobItem(cluster, kind, default)} is already running",
                "wait for it to finish"
            );
        }
    }

    public async Task PauseAsync(ClusterName cluster, string who, CancellationToken cancellationToken)
    {
        await pauses.BeginAsync(cluster, who, cancellationToken);
        queue.Withdraw(cluster);
    }

    public async Task ResumeAsync(ClusterName cluster, CancellationToken cancellationToken)
    {
        await pauses.EndAsync(cluster, cancellationToken);
        queue.Reconsider(cluster);
        // Other missed jobs are found from the store. Without a check schedule, no later check would resolve this one's alerts.
        var options = configuration.Cluster(cluster.ToString());
        if (options.Schedule.Check is not null && abilities.Has(options, JobKind.Check))
        {
            queue.RunNow(cluster, JobKind.Check);
        }
    }
}
