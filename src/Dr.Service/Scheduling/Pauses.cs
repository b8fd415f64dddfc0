using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Findings;
using Dr.Service.Alerts;
using Dr.Service.Work;
using Microsoft.Extensions.Hosting;
using Quartz;

namespace Dr.Service.Scheduling;

/// <summary>Paused clusters. The schedule database stores them, and this class caches them for callers that cannot wait.</summary>
internal sealed class Pauses(DrConfiguration configuration, ISchedulerFactory schedulers, TimeProvider clock)
    : BackgroundService
{
    private static readonly TimeSpan s_every = TimeSpan.FromMinutes(5);
    private volatile IReadOnlyDictionary<ClusterName, JobPause> _paused = new Dictionary<ClusterName, JobPause>();

    /// <summary>Whether any instance has paused the cluster. The value may be a few minutes old.</summary>
    public bool Has(ClusterName cluster) => _paused.ContainsKey(cluster);

    /// <summary>The cached pause, if any: see <see cref="Has"/>.</summary>
    public JobPause? Of(ClusterName cluster) => _paused.GetValueOrDefault(cluster);

    /// <summary>Stops scheduling jobs for the cluster until <see cref="EndAsync"/>, across restarts. Running jobs continue.</summary>
    /// <exception cref="DrException">The schedule database is unavailable or full.</exception>
    public async Task BeginAsync(ClusterName cluster, string who, CancellationToken cancellationToken)
    {
        try
        {
            var scheduler = await schedulers.GetScheduler(cancellationToken);
            var details = new PauseDetails { RequestedBy = who };
            await scheduler.PauseTriggerGroupsWith(GroupOf(cluster), details, cancellationToken);
        }
        catch (SchedulerException exception)
        {
            throw Away($"pause cluster {cluster}", exception);
        }

        // Not cancellable: the cluster is already paused, even if the client has disconnected.
        await InspectAsync(CancellationToken.None);
    }

    /// <summary>Resumes scheduling. Missed jobs are made up for according to the policy.</summary>
    /// <inheritdoc cref="BeginAsync"/>
    public async Task EndAsync(ClusterName cluster, CancellationToken cancellationToken)
    {
        try
        {
            var scheduler = await schedulers.GetScheduler(cancellationToken);
            await scheduler.ResumeTriggerGroups(GroupOf(cluster), cancellationToken);
        }
        catch (SchedulerException exception)
        {
            throw Away($"resume cluster {cluster}", exception);
        }

        await InspectAsync(CancellationToken.None);
    }

    /// <summary>Null if the cluster is not paused.</summary>
    /// <exception cref="DrException">The schedule's database does not answer.</exception>
    public async Task<JobPause?> FindAsync(ClusterName cluster, CancellationToken cancellationToken)
    {
        try
        {
            var scheduler = await schedulers.GetScheduler(cancellationToken);
            var pause = await scheduler.GetTriggerGroupPause(cluster.ToString(), cancellationToken);
            return pause is null ? null : new JobPause(pause.RequestedBy ?? "", pause.PausedAtUtc);
        }
        catch (SchedulerException exception)
        {
            throw Away($"determine whether cluster {cluster} is paused", exception);
        }
    }

    /// <summary>The alert for a schedule that was recreated.</summary>
    /// <param name="why">What happened to the previous schedule.</param>
    public static Alert Lost(string why) =>
        new(
            Severity.Warning,
            Codes.Work.PausesLost,
            "",
            $"the schedule {why}, so all pauses were lost",
            "pause the clusters again if needed; the next start or reload of the service resolves this alert"
        );

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(s_every, clock);
        do
        {
            await InspectAsync(stoppingToken);
        } while (await timer.WaitForNextTickAsync(stoppingToken));
    }

    private async Task InspectAsync(CancellationToken cancellationToken)
    {
        try
        {
            var paused = new Dictionary<ClusterName, JobPause>();
            foreach (var cluster in configuration.Clusters)
            {
                if (await FindAsync(cluster.Name, cancellationToken) is { } pause)
                {
                    paused[cluster.Name] = pause;
                }
            }

            _paused = paused;
        }
        catch (DrException)
        {
            // Keep the cached state. The code that starts jobs queries the database itself and logs the error.
        }
    }

    private static DrException Away(string what, SchedulerException exception) =>
        new(
            ErrorCode.Failed,
            $"cannot {what}: {exception.GetBaseException().Message}",
            "check that the schedule database is available and its disk has free space; if so, restart the service",
            exception
        );

    private static GroupMatcher<TriggerKey> GroupOf(ClusterName cluster) =>
        GroupMatcher<TriggerKey>.GroupEquals(cluster.ToString());
}
