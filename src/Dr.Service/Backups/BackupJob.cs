using Dr.Application.Configuration;
using Dr.Catalogs;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Wording;
using Dr.Manifests;
using Dr.Modules.Sources;
using Dr.Proofs;
using Dr.Runs;
using Dr.Schedules;
using Dr.Service.Queues;
using Dr.Service.Scheduling;
using Dr.Service.Watching;
using Dr.Service.Work;
using Dr.Sources.Volumes.Format;

namespace Dr.Service.Backups;

/// <summary>The scheduled <c>dr-service backup</c>. Creates one point per due time, however many instances start it.</summary>
internal sealed class BackupJob(
    DrConfiguration configuration,
    ProgramEnvironment environment,
    ClusterCatalogs catalogs,
    JobQueue queue
) : IClusterJob
{
    public JobKind Kind => JobKind.Backup;

    public Task<JobResult> DoAsync(
        ClusterOptions cluster,
        DateTimeOffset dueAt,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    ) => RunAsync(cluster, dueAt, isFollowUp: false, progress, cancellationToken);

    public Task<JobResult> DoPartAsync(
        ClusterOptions cluster,
        string part,
        DateTimeOffset dueAt,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    ) => RunAsync(cluster, dueAt, isFollowUp: true, progress, cancellationToken);

    private async Task<JobResult> RunAsync(
        ClusterOptions cluster,
        DateTimeOffset dueAt,
        bool isFollowUp,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    )
    {
        await AwaitAsync(dueAt, cancellationToken);
        var since = JobCapabilities.HasVolumes(cluster)
            ? await CapturesSinceAsync(cluster, dueAt, isFollowUp, cancellationToken)
            : dueAt;
        using var composition = new BackupComposition(configuration, cluster, environment)
        {
            Jobs = new CaptureJobs(since, space => queue.Add(new JobItem(cluster.Name, JobKind.Volumes, since, space))),
        };
        var report = await composition.RunAsync(
            token => RefuseMadeAsync(cluster.Name, dueAt, token),
            progress,
            cancellationToken
        );
        // Fails so that the queue retries. The next attempt commits a point only if it gains a source.
        if (
            report.Findings.FirstOrDefault(finding =>
                finding.Code == Codes.Point.SourceMissing || PointGaps.HalfRestoredSource(finding) is not null
            ) is
            { } missing
        )
        {
            throw new DrException(
                ErrorCode.Failed,
                $"point {report.Id} is {PointGaps.Describe(report.Gaps, report.Missing)}; {missing.Subject} {missing.Message}",
                missing.Hint
            );
        }

        var text = $"point {report.Id} of {HumanText.Size(report.Size)}";
        var hint = $"run `dr-restore show {report.Id} --cluster {cluster.Name}` to list the findings";
        var result = report.Degraded
            ? JobResult.OfCheck(report.Outcome, $"{text} is degraded", report.Findings) with
            {
                Hint = hint,
            }
            : new JobResult(null, text);
        return result with { Point = report.Id, Findings = report.Findings };
    }

    /// <inheritdoc cref="CaptureJobs.Since"/>
    private async Task<DateTimeOffset> CapturesSinceAsync(
        ClusterOptions cluster,
        DateTimeOffset dueAt,
        bool isFollowUp,
        CancellationToken cancellationToken
    )
    {
        var now = environment.Clock.GetUtcNow();
        var last = (await ListAsync(cluster.Name, cancellationToken))?.Points.FirstOrDefault(entry =>
            entry.Point.Sources.Contains(VolumesFacts.Source) && entry.Point.StartedAt <= now + ClockSkew.Tolerated
        );
        var ofLast = last is null ? null : VolumesFacts.Of(last.Point.Manifest).Captures?.Since;
        // A follow-up also counts as the scheduled backup, if that is due. A backup that replaces a damaged point needs new snapshots.
        DateTimeOffset?[] times = isFollowUp
            ? [ofLast, ClusterTimes.Of(cluster).Backup?.Last(now)]
            : [ofLast, dueAt, last?.State == PointState.Suspect ? last.Point.CompletedAt : null];
        var continued = WrittenKit.Find(configuration)?.ContinuedAt;
        return times.Append(continued <= now ? continued : null).Max() ?? dueAt;
    }

    // A failed listing must not prevent a backup.
    private async Task<CatalogListing?> ListAsync(ClusterName cluster, CancellationToken cancellationToken)
    {
        try
        {
            return await catalogs.Of(cluster).ListAsync(cancellationToken);
        }
        catch (DrException)
        {
            return null;
        }
    }

    // An instance whose clock is ahead may have queued the job, and a point from before the due time would not count.
    private async Task AwaitAsync(DateTimeOffset dueAt, CancellationToken cancellationToken)
    {
        var early = dueAt - environment.Clock.GetUtcNow();
        if (early > TimeSpan.Zero && early <= ClockSkew.Tolerated)
        {
            await Task.Delay(early, environment.Clock, cancellationToken);
        }
    }

    // Another run may have committed a point between the last store poll and this run's taking the lease.
    private async Task<IReadOnlyList<string>> RefuseMadeAsync(
        ClusterName cluster,
        DateTimeOffset dueAt,
        CancellationToken cancellationToken
    )
    {
        if (await ListAsync(cluster, cancellationToken) is not { } listing)
        {
            return [];
        }

        if (listing.HasPointSince(dueAt, environment.Clock.GetUtcNow()))
        {
            throw new LeaseHeldException($"another run has just backed up {cluster}", "no action is needed");
        }

        return listing.MissingSince(dueAt, environment.Clock.GetUtcNow());
    }
}
