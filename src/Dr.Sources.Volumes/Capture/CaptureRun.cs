using Dr.Errors;
using Dr.Modules.Sources;
using Dr.Retention;
using Dr.Runs;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Gateway;
using Dr.Sources.Volumes.Restic;
using Dr.Stores;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Captures one namespace and commits the result, also if it is a failure. Call it under the lease of the namespace.</summary>
/// <param name="earlier">Its captures, newest first.</param>
internal sealed class CaptureRun(
    VolumeOptions options,
    SourceContext context,
    string space,
    CaptureKind kind,
    IReadOnlyList<CaptureEntry> earlier
)
{
    private const int MaxAttempts = 3;

    private readonly SourceStorage _storage = context.RequiredStorage;
    private readonly DateTimeOffset _startedAt = context.Clock.GetUtcNow();
    private readonly List<CapturedVolume> _carried = [];
    private CapturePace? _lastPace;

    /// <exception cref="DrException">Nothing was committed.</exception>
    public async Task<NamespaceCapture> RunAsync(VolumeSite site, CancellationToken cancellationToken)
    {
        var last = earlier is [var newest, ..]
            ? await CaptureLog.Of(_storage).FindAsync(newest, cancellationToken)
            : null;
        _lastPace = last?.Pace;
        var survey = new VolumeSurvey(options, context, site, last is null ? [] : [last]);
        survey.Wanted.RemoveAll(wanted => wanted.Volume.Namespace != space);
        if (options.Only is { } only)
        {
            var others = survey.Wanted.Select(wanted => wanted.Volume.Name).Except(only).ToHashSet();
            _carried.AddRange(
                from volume in last?.Volumes ?? []
                where others.Contains(volume.Name)
                select volume with
                {
                    Snapshot = volume.Snapshot?.WithoutLogs(),
                    Unaccepted = volume.Unaccepted?.WithoutLogs(),
                }
            );
            survey.Wanted.RemoveAll(wanted => others.Contains(wanted.Volume.Name));
        }

        var copy = new NamespaceCopy(options, context, survey, space, last);
        if (survey.Wanted.Count == 0)
        {
            return await CommitAsync(site, copy, [], null, cancellationToken);
        }

        try
        {
            await survey.ChooseNodesAsync(cancellationToken);
            var restics = await CaptureRestic.FindAsync(options.Tools, context, cancellationToken);
            var repository = await copy.OpenAsync(restics, cancellationToken);
            await using var use = await new RepositoryLeases(_storage).ForUserAsync(
                space,
                repository,
                cancellationToken
            );
            var results = await CopyAsync(copy, restics, cancellationToken);
            var capture = await CommitAsync(site, copy, results, FailureOf(results), cancellationToken);
            await EndMarkersAsync(copy, cancellationToken);
            return capture;
        }
        catch (DrException exception)
            when (exception is not (LeaseHeldException or StoreException { IsTransient: true }))
        {
            return await CommitAsync(site, copy, copy.FailedWith(exception), exception, cancellationToken);
        }
    }

    private static SourceUnavailableException? FailureOf(List<CopyResult> results) =>
        results.TrueForAll(result => result.Snapshot is null && result.AfterFailure is null)
        && results
            .OrderBy(result => result.Name, StringComparer.Ordinal)
            .FirstOrDefault(result => !result.IsUnused && !result.IsRemoved)
            is { } failed
            ? new($"no volume could be copied; {failed.Name}: {failed.Problem!.Message}", failed.Problem.Hint)
            : null;

    private CaptureKind KindOf(List<CopyResult> results) =>
        results.Exists(result => result.Fresh?.Databases?.Any(database => database.Logged is not null) == true)
            ? CaptureKind.Logged
            : kind;

    // Other captures copy every database, and so say nothing about the cost of an hourly one.
    private CapturePace? PaceOf(List<CopyResult> results) =>
        options.CopiedSince is null
            ? _lastPace
            : CapturePace.After(
                _lastPace,
                context.Clock.GetUtcNow() - _startedAt,
                results.Sum(result => result.RewrittenBytes)
            );

    // The pods of the DaemonSet are deleted at every upgrade of the chart. What was uploaded is not sent again.
    private async Task<List<CopyResult>> CopyAsync(
        NamespaceCopy copy,
        CaptureRestic restics,
        CancellationToken cancellationToken
    )
    {
        for (var attempt = 1; ; attempt++)
        {
            var results = await copy.RunAsync(restics, checksPacks: kind == CaptureKind.Manual, cancellationToken);
            if (!copy.HasLostPod || attempt == MaxAttempts)
            {
                return results;
            }

            context.Progress.Report(
                new RunEvent(
                    NodeCopies.StepOf(space),
                    RunEventKind.Progressed,
                    "the connection to a node broke; continuing with a new one"
                )
            );
            // The node finishes both commands of a hook by itself. The second must not run during the next copy.
            var hookTime = results
                .Where(result => result.AfterFailure is not null)
                .Max(result => result.Wanted.Hook?.Timeout);
            await Task.Delay(2 * (hookTime ?? TimeSpan.Zero), context.Clock, cancellationToken);
        }
    }

    private async Task EndMarkersAsync(NamespaceCopy copy, CancellationToken cancellationToken)
    {
        try
        {
            await new WorkMarkers(_storage, context.Random).EndAsync(copy.Finished, cancellationToken);
        }
        catch (StoreException)
        {
            // The capture is committed, and the next one ends them.
        }
    }

    private async Task<NamespaceCapture> CommitAsync(
        VolumeSite site,
        NamespaceCopy copy,
        List<CopyResult> results,
        DrException? failure,
        CancellationToken cancellationToken
    )
    {
        var password = ResticPassword.Derive(_storage);
        var isLost = copy.Repository is null && failure is IntegrityException or KeyException;
        var capture = new NamespaceCapture
        {
            Id = RecoveryPointId.New(_startedAt, earlier is [var newest, ..] ? newest.Id : null, context.Random),
            Cluster = context.Cluster,
            ClusterUid = site.ClusterUid,
            Namespace = space,
            Kind = failure is null ? KindOf(results) : CaptureKind.Failed,
            StartedAt = CaptureEntry.Truncate(_startedAt),
            CompletedAt = CaptureEntry.Truncate(context.Clock.GetUtcNow()),
            PrecedesRollback = options.PrecedesStop || options.Only is not null,
            PreviousAt = earlier.FirstOrDefault(entry => entry.Kind != CaptureKind.Failed)?.StartedAt,
            Pace = failure is null ? PaceOf(results) : _lastPace,
            Repository = copy.Repository,
            PasswordId = copy.PasswordHolder?.PasswordId ?? ResticPassword.IdOf(password),
            SealedPassword =
                copy.PasswordHolder?.SealedPassword
                ?? ResticPassword.Seal(password, _storage.Recipients, context.Random),
            Volumes =
            [
                .. results
                    .Select(result => result.ToCaptured(context.Cluster, isLost))
                    .Concat(_carried)
                    .OrderBy(volume => volume.Name, StringComparer.Ordinal),
            ],
            Findings = copy.Findings,
            IsRepositoryLost = isLost,
            Failure = failure,
        };
        if (kind != CaptureKind.Point)
        {
            await new PruneGuard(_storage.Store, _storage.Layout).GuardDataAsync(_storage.Sign, cancellationToken);
        }
        await CaptureLog.CommitAsync(_storage, capture, cancellationToken);
        return capture;
    }
}
