using Dr.Application.Configuration;
using Dr.Catalogs;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Wording;
using Dr.Manifests;
using Dr.Runs;
using Dr.Schedules;
using Dr.Service.Watching;
using Dr.Service.Work;
using Dr.Stores;

namespace Dr.Service.Backups;

/// <summary>The scheduled <c>dr-service backup</c>. Creates one point per due time, however many instances start it.</summary>
internal sealed class BackupJob(DrConfiguration configuration, ProgramEnvironment environment, ClusterCatalogs catalogs)
    : IClusterJob
{
    private readonly BandwidthLimiter? _limiter = BackupComposition.LimiterOf(configuration, environment);

    public JobKind Kind => JobKind.Backup;

    public async Task<JobResult> DoAsync(
        ClusterOptions cluster,
        DateTimeOffset dueAt,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    )
    {
        await AwaitAsync(dueAt, cancellationToken);
        using var composition = new BackupComposition(configuration, cluster, environment, _limiter);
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
            ? new JobResult(report.Outcome, $"{text} is degraded", hint)
            : new JobResult(null, text);
        return result with { Point = report.Id, Findings = report.Findings };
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
        CatalogListing listing;
        try
        {
            listing = await catalogs.Of(cluster).ListAsync(cancellationToken);
        }
        catch (DrException)
        {
            // A failed listing must not prevent a backup.
            return [];
        }

        if (listing.HasPointSince(dueAt, environment.Clock.GetUtcNow()))
        {
            throw new LeaseHeldException($"another run has just backed up {cluster}", "no action is needed");
        }

        return listing.MissingSince(dueAt, environment.Clock.GetUtcNow());
    }
}
