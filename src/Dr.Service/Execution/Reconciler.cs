using System.Collections.Concurrent;
using System.Threading.Channels;
using Dr.Application.Configuration;
using Dr.Catalogs;
using Dr.Errors;
using Dr.Infrastructure.Wording;
using Dr.Protection;
using Dr.Schedules;
using Dr.Service.Logging;
using Dr.Service.Queues;
using Dr.Service.Scheduling;
using Dr.Service.Work;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Dr.Service.Execution;

/// <summary>
/// After each store poll, queues the jobs whose results are missing: follow-ups of a backup, lost points and missed nights.
/// Correctness therefore does not depend on the state of the scheduler or the queue.
/// </summary>
internal sealed class Reconciler(
    DrConfiguration configuration,
    JobCapabilities abilities,
    Pauses pauses,
    JobQueue queue,
    ILogger<Reconciler> log
) : BackgroundService, IProtectionObserver, IJobObserver
{
    private readonly Channel<JobItem> _due = Channel.CreateUnbounded<JobItem>();

    // Deduplicates items: each query to an unavailable database may take a minute, and all clusters are polled every five.
    private readonly ConcurrentDictionary<JobItem, bool> _noted = new();

    public void Seen(ClusterProtection protection)
    {
        foreach (var item in DueFor(configuration.Cluster(protection.Cluster.ToString()), protection))
        {
            Note(item);
        }
    }

    /// <summary>Queues follow-up jobs that leave no record in the store. If one is lost, the next night or check queues it again.</summary>
    public void Ended(JobOutcome outcome)
    {
        var cluster = configuration.Cluster(outcome.Item.Cluster.ToString());
        // A machine that cannot prove every part of a point must still prune, or its store fills up. Retention keeps proven points.
        if (
            cluster.Schedule.PruneAfterProof
            && outcome.IsGood
            && outcome.Item.Kind == LastCheckOf(cluster)
            && abilities.Has(cluster, JobKind.Prune)
        )
        {
            Note(new JobItem(cluster.Name, JobKind.Prune, outcome.EndedAt));
        }

        // Tonight's point is from another cluster with the same name, or from before a restore, so this cluster still needs one.
        var isOther = outcome.Item.Kind == JobKind.Check && outcome.Result.Findings.Any(SourceIdentity.IsReportedBy);
        if (isOther && cluster.Schedule.Backup is not null)
        {
            Note(new JobItem(cluster.Name, JobKind.Backup, outcome.EndedAt));
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        foreach (var missing in abilities.Missing)
        {
            log.NotScheduled(missing);
        }

        Reconsider();
        await foreach (var item in _due.Reader.ReadAllAsync(stoppingToken))
        {
            _noted.TryRemove(item, out _);
            await AddAsync(item, stoppingToken);
        }
    }

    private void Note(JobItem item)
    {
        if (_noted.TryAdd(item, true))
        {
            _due.Writer.TryWrite(item);
        }
    }

    private void Reconsider()
    {
        try
        {
            foreach (var cluster in configuration.Clusters)
            {
                queue.Reconsider(cluster.Name);
            }
        }
        catch (DrException exception)
        {
            // A job that could not succeed runs again at its next scheduled time anyway.
            log.ScheduleUnknown(exception.Message, exception.Hint);
        }
    }

    private async Task AddAsync(JobItem item, CancellationToken cancellationToken)
    {
        try
        {
            if (!await IsPausedAsync(item.Cluster, cancellationToken) && queue.Add(item))
            {
                log.WorkDue(item.ToString(), HumanText.Time(item.DueAt));
            }
        }
        catch (DrException exception)
        {
            // The next store poll, in a few minutes, finds the same job due.
            log.ScheduleUnknown(exception.Message, exception.Hint);
        }
    }

    private async Task<bool> IsPausedAsync(ClusterName cluster, CancellationToken cancellationToken)
    {
        try
        {
            return await pauses.FindAsync(cluster, cancellationToken) is not null;
        }
        catch (DrException exception)
        {
            // An unreadable schedule must not stop all backups, so use the cached pause state.
            log.ScheduleUnknown(exception.Message, exception.Hint);
            return pauses.Has(cluster);
        }
    }

    // The last check that every new point goes through.
    private JobKind LastCheckOf(ClusterOptions cluster) =>
        cluster.Schedule.ProofAfterBackup && abilities.Has(cluster, JobKind.Prove) ? JobKind.Prove : JobKind.Verify;

    private IEnumerable<JobItem> DueFor(ClusterOptions cluster, ClusterProtection seen)
    {
        var times = ClusterTimes.Of(cluster);
        var lastBackup = times.Backup?.Last(seen.At);
        var lastProof = times.Proof?.Last(seen.At);
        if (
            WrittenKit.Find(configuration)?.ContinuedAt is { } continued
            && continued > lastBackup
            && continued <= seen.At
        )
        {
            lastBackup = continued;
        }

        var due = DueJob.Of(seen.Listing, cluster.Schedule, lastBackup, lastProof, seen.At);
        if (due.Backup is { } backup && abilities.Has(cluster, JobKind.Backup))
        {
            yield return new JobItem(cluster.Name, JobKind.Backup, backup);
        }

        if (due.Verification is { } verification && abilities.Has(cluster, JobKind.Verify))
        {
            yield return new JobItem(cluster.Name, JobKind.Verify, verification);
        }
        else if (due.Proof is { } proof && abilities.Has(cluster, JobKind.Prove))
        {
            yield return new JobItem(cluster.Name, JobKind.Prove, proof);
        }

        var lastDrill = times.Drill?.Last(seen.At);
        if (
            DueJob.Drill(seen.Listing, seen.DrilledAt, cluster.Schedule, lastDrill, seen.At) is { } drill
            && abilities.Has(cluster, JobKind.Drill)
        )
        {
            yield return new JobItem(cluster.Name, JobKind.Drill, drill);
        }
    }
}
