using Dr.Application.Configuration;
using Dr.Application.Proving;
using Dr.Catalogs;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Wording;
using Dr.Proofs;
using Dr.Runs;
using Dr.Service.Watching;
using Dr.Service.Work;
using Dr.Stores;
using Dr.Verification;

namespace Dr.Service.Proving;

/// <summary>Reads and decrypts every object of the newest point, and of enough older points to reread all within their interval.</summary>
internal sealed class VerifyJob(DrConfiguration configuration, ProgramEnvironment environment, ClusterCatalogs catalogs)
    : IClusterJob
{
    // During a store outage each point waits for minutes, and with a full disk every point fails.
    private const int MaxFailedAttempts = 5;

    // Stays below the twelve-hour limit at which every job fails.
    private static readonly TimeSpan s_longest = TimeSpan.FromHours(10);

    public JobKind Kind => JobKind.Verify;

    public async Task<JobResult> DoAsync(
        ClusterOptions cluster,
        DateTimeOffset dueAt,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    )
    {
        using var points = new ConfiguredPoints(configuration, cluster, environment);
        var opening = points.Opening();
        using var recorder = new ProofRecorder(configuration, points.Layout, ServiceIdentity.Name, environment);
        var listing = await ReadAllAsync(points, cluster.Name, cancellationToken);
        // Archived points have their own finding.
        var left = listing.Points.Where((entry, index) => index == 0 || entry.Archived is null).ToList();
        var now = environment.Clock.GetUtcNow();
        var reports = new List<VerificationReport>();
        var unread = new List<Finding>();
        var inVain = 0;
        while (inVain < MaxFailedAttempts && Next(cluster, left, reports, now) is { } entry)
        {
            if (environment.Clock.GetUtcNow() - now > s_longest)
            {
                unread.Add(Late(entry));
                break;
            }

            // Points encrypted to other identities can also be corrupted, so their stored bytes are checked. The newest point must decrypt.
            var isOurs = entry == listing.Points[0] || opening.CanOpen(entry.Point.Manifest.Contents);
            var depth = isOurs ? VerificationDepth.Opened : VerificationDepth.Stored;
            var startedAt = environment.Clock.GetTimestamp();
            try
            {
                // Proofs read the shared data in rotation. Only a full read may clear an earlier failure.
                var damaged = entry.Damage.Select(damage => damage.Application).ToHashSet();
                bool Reads(string application) =>
                    entry.ControlPlane == PointState.Suspect || damaged.Contains(application);
                reports.Add(await points.Verifying(depth, progress).RunAsync(entry.Point, Reads, cancellationToken));
                var seconds = environment.Clock.GetElapsedTime(startedAt).TotalSeconds;
                await recorder.RecordAsync(entry.Point, reports[^1], seconds, cancellationToken);
                if (entry == listing.Points[0] && reports[^1].HasControlPlanePassed())
                {
                    var locks = await points.Locks.RunAsync(entry.Point, checksAllShared: false, cancellationToken);
                    reports[^1] = reports[^1] with { Findings = [.. reports[^1].Findings, .. locks] };
                }
            }
            catch (Exception exception) when (MayGoOn(exception, isNewest: entry == listing.Points[0]))
            {
                // A point that was read counts towards tonight's quota, even if storing its proof failed.
                if (!reports.Exists(report => report.Id == entry.Point.Id))
                {
                    left.Remove(entry);
                }

                var isGone = exception is DrException { Code: ErrorCode.NoSuchPoint };
                unread.AddRange(isGone ? [] : [Unread(entry, exception)]);
                inVain += isGone || exception is StoreException { IsTransient: false } ? 0 : 1;
            }
        }

        return Result(reports, listing.Findings, unread);
    }

    // Bypasses the shared catalog, which trusts its cache, because silent corruption changes neither size nor time.
    // Every manifest and proof is read as a restore would read it, and the shared catalog then adopts the result.
    private async Task<CatalogListing> ReadAllAsync(
        ConfiguredPoints points,
        ClusterName cluster,
        CancellationToken cancellationToken
    )
    {
        var listing = await points.ListAsync(cancellationToken);
        catalogs.Of(cluster).Adopt(points.Catalog);
        return listing;
    }

    // Planned again each time, so that unreadable points do not use up tonight's quota.
    private static CatalogEntry? Next(
        ClusterOptions cluster,
        List<CatalogEntry> left,
        List<VerificationReport> reports,
        DateTimeOffset now
    ) =>
        RereadPlan
            .Tonight(left, (int)cluster.Proof.RereadEvery.TotalDays, now)
            .FirstOrDefault(entry => !reports.Exists(report => report.Id == entry.Point.Id));

    // An unreadable object, a rejected proof, a prune or a full disk must not stop the reading of other points.
    // Once the newest point has its proof, a retry finds the job done, so a failure would stay open until the next night.
    private static bool MayGoOn(Exception exception, bool isNewest) =>
        exception is DrException { Code: ErrorCode.NoSuchPoint }
        || (!isNewest && exception is IOException or DrException { Code: ErrorCode.Failed });

    private static Finding Unread(CatalogEntry entry, Exception exception)
    {
        var failure = JobResult.Failure(exception);
        return new Finding(Severity.Warning, Codes.Point.Unread, $"{entry.Point.Id}", failure.Text, failure.Hint);
    }

    private static Finding Late(CatalogEntry entry) =>
        new(
            Severity.Warning,
            Codes.Point.Unread,
            $"{entry.Point.Id}",
            $"rereading older points is limited to {s_longest.TotalHours} hours a night, and {entry.Point.Id} was not reached",
            "raise store.bandwidth or clusters[].proof.rereadEvery in dr.yaml, or find out why the store is slow"
        );

    private static JobResult Result(
        List<VerificationReport> reports,
        IReadOnlyList<Finding> unreadable,
        List<Finding> unread
    )
    {
        var damaged = reports.Where(report => !report.Passed).Select(report => report.Id).ToList();
        var findings = unreadable.Concat(unread).Concat(reports.SelectMany(report => report.Findings)).ToList();
        var missed = unreadable.Concat(unread).DistinctBy(finding => finding.Subject).Count();
        var read =
            $"{HumanText.Size(reports.Sum(report => report.BytesRead))} of {HumanText.Count(reports.Count, "point")}";
        return JobResult.Of(
            reports.Exists(report => !report.HasControlPlanePassed())
                || unreadable.Any(finding => finding.Severity == Severity.Critical)
                    ? ErrorCode.Damaged
                : findings.Exists(finding => finding.IsDegrading) ? ErrorCode.Degraded
                : null,
            damaged.Count > 0 ? $"{string.Join(", ", damaged)} did not pass; {read} read"
                : missed > 0 ? $"{read} read; {HumanText.Count(missed, "point")} could not be read or recorded"
                : $"{read} read, all as recorded",
            findings
        ) with
        {
            Point = damaged.Count > 0 ? damaged[0] : reports.FirstOrDefault()?.Id,
        };
    }
}
