using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Wording;
using Dr.Runs;
using Dr.Service.Queues;
using Dr.Service.Scheduling;
using Dr.Service.Work;
using Dr.Sources.Volumes.Capture;
using Dr.Sources.Volumes.Format;
using Dr.Stores;

namespace Dr.Service.Backups;

/// <summary>Captures the volumes of one namespace. The job of <c>schedule.volumes</c> queues that for each namespace.</summary>
internal sealed class VolumesJob(DrConfiguration configuration, ProgramEnvironment environment, JobQueue queue)
    : IClusterJob,
        IDisposable
{
    private readonly ConcurrentDictionary<ClusterName, NamespaceBackups> _clusters = new();

    // The captures share its connections, and its limit on the memory for uploads.
    private readonly Lazy<IObjectStore> _store = new(
        () => ConfiguredStore.Open(configuration.Store, environment),
        LazyThreadSafetyMode.PublicationOnly
    );

    public JobKind Kind => JobKind.Volumes;

    public async Task<JobResult> DoAsync(
        ClusterOptions cluster,
        DateTimeOffset dueAt,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    )
    {
        // After an outage, the trigger has the first time that it missed, and a capture since then may be hours old.
        dueAt = new[] { dueAt, ClusterTimes.Of(cluster).Volumes?.Last(environment.Clock.GetUtcNow()) }.Max()!.Value;
        using var composition = new BackupComposition(configuration, cluster, environment, _store.Value);
        var context = composition.ContextOf(progress);
        var spaces = await BackupsOf(cluster).ListAsync(context, cancellationToken);
        var skipped =
            cluster.Schedule.PacesVolumes && CopiedSince(cluster, dueAt) is not null
                ? await CaptureLog.Of(context.RequiredStorage).ListNotDueAsync(dueAt, cancellationToken)
                : [];
        var queued = spaces.Except(skipped).Count(space => queue.Add(new JobItem(cluster.Name, Kind, dueAt, space)));
        return new JobResult(null, $"{queued} of {HumanText.Count(spaces.Count, "namespace")} queued");
    }

    public async Task<JobResult> DoPartAsync(
        ClusterOptions cluster,
        string part,
        DateTimeOffset dueAt,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    )
    {
        using var composition = new BackupComposition(configuration, cluster, environment, _store.Value);
        var kind = cluster.Schedule.Volumes is null ? CaptureKind.Point : CaptureKind.Scheduled;
        var capture = await BackupsOf(cluster)
            .CaptureAsync(
                composition.ContextOf(progress),
                part,
                kind,
                dueAt,
                isRepeated: false,
                CopiedSince(cluster, dueAt),
                cancellationToken
            );
        if (capture is null)
        {
            return new JobResult(null, "another run has backed it up");
        }

        // Fails so that the queue retries.
        if (capture.Failure is { } failure)
        {
            ExceptionDispatchInfo.Throw(failure);
        }

        var findings = capture.AllFindings().ToList();
        return JobResult.Of(
            findings.Exists(finding => finding.IsDegrading) ? ErrorCode.Degraded : null,
            NamespaceBackups.Describe(capture),
            findings
        );
    }

    public void Dispose()
    {
        if (_store.IsValueCreated)
        {
            (_store.Value as IDisposable)?.Dispose();
        }
    }

    // Any other job than one of schedule.volumes is for a point, or follows a gap.
    private static DateTimeOffset? CopiedSince(ClusterOptions cluster, DateTimeOffset dueAt)
    {
        var times = ClusterTimes.Of(cluster);
        var backup = times.Backup?.Last(dueAt) ?? DateTimeOffset.MinValue;
        return times.Volumes?.Last(dueAt) == dueAt && backup < dueAt ? backup : null;
    }

    private NamespaceBackups BackupsOf(ClusterOptions cluster) =>
        _clusters.GetOrAdd(cluster.Name, _ => new(environment.Clock));
}
