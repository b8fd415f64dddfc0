using System.Collections.Concurrent;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Manifests;
using Dr.Protection;
using Dr.Service.Logging;
using Dr.Service.Queues;
using Dr.Service.Scheduling;
using Dr.Service.Watching;
using Dr.Service.Work;
using Dr.Sources.Volumes.Format;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Dr.Service.Backups;

/// <summary>
/// Queues the captures that the newest point lacks, and then the point that has them. It reads what is due from the store, so a
/// restart or another instance continues the backup.
/// </summary>
internal sealed class CaptureWatch(
    DrConfiguration configuration,
    ClusterCatalogs catalogs,
    Pauses pauses,
    JobQueue queue,
    TimeProvider clock,
    ILogger<CaptureWatch> log
) : BackgroundService, IProtectionObserver, IJobObserver
{
    private static readonly TimeSpan s_tick = TimeSpan.FromSeconds(2);

    // For the captures of other instances.
    private static readonly TimeSpan s_listEvery = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<ClusterName, (RecoveryPoint Point, PointCaptures Captures)> _incomplete =
        new();
    private readonly ConcurrentDictionary<ClusterName, long> _listedAt = new();

    public void Seen(ClusterProtection protection)
    {
        if (
            JobCapabilities.HasVolumes(configuration.Cluster($"{protection.Cluster}"))
            && protection.Past.FirstOrDefault()?.Point is { } newest
            && VolumesFacts.Of(newest.Manifest).Captures is { } captures
            && captures.Pending.Count + captures.Failed.Count > 0
        )
        {
            _incomplete[protection.Cluster] = (newest, captures);
        }
        else
        {
            _incomplete.TryRemove(protection.Cluster, out _);
        }
    }

    public void Ended(JobOutcome outcome)
    {
        if (outcome is { IsGood: true, Item.Namespace: not null })
        {
            _listedAt.TryRemove(outcome.Item.Cluster, out _);
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (!configuration.Clusters.Any(JobCapabilities.HasVolumes))
        {
            return;
        }

        using var timer = new PeriodicTimer(s_tick, clock);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            foreach (var (cluster, (point, captures)) in _incomplete)
            {
                if (
                    !pauses.Has(cluster)
                    && (
                        !_listedAt.TryGetValue(cluster, out var listedAt)
                        || clock.GetElapsedTime(listedAt) >= s_listEvery
                    )
                )
                {
                    _listedAt[cluster] = clock.GetTimestamp();
                    await QueueDueAsync(point, captures, stoppingToken);
                }
            }
        }
    }

    private async Task QueueDueAsync(RecoveryPoint point, PointCaptures captures, CancellationToken cancellationToken)
    {
        try
        {
            var stored = await catalogs.CapturesOf(point.Cluster).ListAsync(null, cancellationToken);
            var due = DueCaptures.Of(captures, point.IsInterim ? point.CompletedAt : null, stored, clock.GetUtcNow());
            foreach (var space in due.Namespaces)
            {
                queue.Add(new JobItem(point.Cluster, JobKind.Volumes, captures.Since, space));
            }

            if (due.NeedsPoint)
            {
                queue.Add(new JobItem(point.Cluster, JobKind.Backup, point.CompletedAt, JobItem.FollowUp));
            }
        }
        catch (DrException exception)
        {
            // The next listing finds the same jobs due.
            log.ScheduleUnknown(exception.Message, exception.Hint);
        }
    }
}
