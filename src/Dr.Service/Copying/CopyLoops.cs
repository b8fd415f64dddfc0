using System.Threading.Channels;
using Dr.Application.Configuration;
using Dr.Copies;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Runs;
using Dr.Service.Logging;
using Dr.Service.Pruning;
using Dr.Service.Work;
using Microsoft.Extensions.Logging;

namespace Dr.Service.Copying;

/// <summary>
/// Keeps one copy of one cluster current. Points and segments have a loop each, so that the upload of a point never delays a segment.
/// Neither uses a job slot or the primary's lease, so a copy that is down cannot delay a backup.
/// </summary>
/// <param name="copy">The configuration that uses the copy.</param>
/// <param name="uploads">Limits how many clusters send points to this copy at once.</param>
internal sealed class CopyLoops(
    DrConfiguration copy,
    ClusterOptions cluster,
    ProgramEnvironment environment,
    CopyTracker tracker,
    SemaphoreSlim uploads,
    ILogger logger
)
{
    // Picks up what other processes wrote, such as a manual backup or a hold.
    private static readonly TimeSpan s_listEvery = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan s_retryAfter = TimeSpan.FromMinutes(1);

    // Picks up segments that this process did not see, and a replaced key file.
    private static readonly TimeSpan s_listSegmentsEvery = TimeSpan.FromHours(1);
    private static readonly TimeSpan s_appendEvery = TimeSpan.FromSeconds(1);

    private readonly Channel<bool> _wake = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite }
    );
    private readonly UnattendedPrune _prune = new(copy.StoreState);
    private readonly ListedSegments _originals = NewListing(cluster, environment);
    private readonly ListedSegments _copied = NewListing(cluster, environment);
    private JobItem? _pruneDue;

    public ClusterName Cluster => cluster.Name;

    private TimeProvider Clock => environment.Clock;

    /// <summary>Starts the next run at once. After a prune of the primary, that run also prunes the copy.</summary>
    public void After(JobItem job)
    {
        if (job.Kind == JobKind.Prune)
        {
            Volatile.Write(ref _pruneDue, job);
        }

        _wake.Writer.TryWrite(true);
    }

    /// <summary>Returns only by cancellation.</summary>
    public Task RunAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(
            RepeatAsync(
                CopyPointsAsync,
                (status, change) => status with { Points = change(status.Points) },
                cancellationToken
            ),
            cluster.Continuous is null
                ? Task.CompletedTask
                : RepeatAsync(
                    CopySegmentsAsync,
                    (status, change) => status with { Segments = change(status.Segments) },
                    cancellationToken
                )
        );

    private static ListedSegments NewListing(ClusterOptions cluster, ProgramEnvironment environment) =>
        new([.. cluster.Sources.Select(source => source.Name)], environment.Clock);

    private async Task RepeatAsync(
        Func<CopyComposition, CancellationToken, Task> loop,
        Func<CopyStatus, Func<CopyPart, CopyPart>, CopyStatus> change,
        CancellationToken cancellationToken
    )
    {
        while (true)
        {
            try
            {
                using var composition = new CopyComposition(
                    copy.Using(null),
                    copy,
                    Cluster,
                    environment,
                    new Progress<RunEvent>()
                );
                // On its own thread, because a directory store blocks.
                await Task.Run(() => loop(composition, cancellationToken), cancellationToken);
            }
            // This is the top of a background task, which no failure may end.
            catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
            {
                // Another instance is copying.
                if (exception is not LeaseHeldException)
                {
                    Failed(exception.Message, change);
                }

                await Task.Delay(s_retryAfter, Clock, cancellationToken);
            }
        }
    }

    private void Failed(string why, Func<CopyStatus, Func<CopyPart, CopyPart>, CopyStatus> change)
    {
        var before = Change(status =>
            change(
                status,
                part => part with { Failure = new CopyFailure(part.Failure?.Since ?? Clock.GetUtcNow(), why) }
            )
        );
        if (before.Failure is null)
        {
            logger.CopyFailed($"{Cluster}", copy.StoreName, why);
        }
    }

    private async Task CopyPointsAsync(CopyComposition composition, CancellationToken cancellationToken)
    {
        do
        {
            await uploads.WaitAsync(cancellationToken);
            var prune = Volatile.Read(ref _pruneDue);
            try
            {
                var report = await composition.Points.RunAsync(cancellationToken);
                Change(status => status with { Points = new CopyPart { Findings = report.Findings } });
                report.Points.ToList().ForEach(id => logger.PointCopied($"{id}", $"{Cluster}", copy.StoreName));
            }
            finally
            {
                uploads.Release();
                Change(status =>
                    status with
                    {
                        NewestPoint = composition.Points.Newest ?? status.NewestPoint,
                        Vanished = composition.Points.HasListed ? composition.Points.Vanished : status.Vanished,
                    }
                );
            }

            // Only after a run, which has copied the holds.
            if (prune is not null && cluster.Retention.Unattended)
            {
                await PruneAsync(prune, cancellationToken);
                Interlocked.CompareExchange(ref _pruneDue, null, prune);
            }

            await WaitAsync(cancellationToken);
        } while (composition.HasCurrentKeys());
    }

    private async Task WaitAsync(CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(s_listEvery, Clock);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, late.Token);
        await ((Task)_wake.Reader.ReadAsync(stop.Token).AsTask()).ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing
        );
        cancellationToken.ThrowIfCancellationRequested();
    }

    private async Task PruneAsync(JobItem due, CancellationToken cancellationToken)
    {
        using var composition = new PruneComposition(copy, cluster, environment);
        var pruner = composition.Pruner(new Progress<RunEvent>());
        var report = await _prune.RunAsync(pruner, cluster, PruneJob.Previous(cluster, due.DueAt), cancellationToken);
        var hint = $"run `dr-service prune {Cluster} --store {copy.StoreName} --dry-run`";
        IReadOnlyList<Finding> problems =
        [
            .. report
                .Findings.Where(finding => finding.IsDegrading)
                .Select(finding =>
                    finding with
                    {
                        Severity = Severity.Warning,
                        Code = Codes.Copy.NotPruned,
                        Hint = hint,
                    }
                ),
        ];
        Change(status => status with { Pruning = problems });
    }

    private async Task CopySegmentsAsync(CopyComposition composition, CancellationToken cancellationToken)
    {
        var copier = composition.Segments;
        var startedAt = Clock.GetTimestamp();
        var hasFailed = tracker
            .Of(Cluster)
            .Any(status => status.Name == copy.StoreName && status.Segments.Failure is not null);
        Show(await copier.RunAsync(_originals, _copied, cancellationToken));
        if (hasFailed)
        {
            // The copy may have returned without some of its segments. It is listed in full now, and not for each retry.
            _copied.Forget();
            Show(await copier.RunAsync(_originals, _copied, cancellationToken));
        }

        using var timer = new PeriodicTimer(s_appendEvery, Clock);
        // Each of the primary's newest segments is tried once, also if it is damaged or has expired.
        var tried = new Dictionary<string, Digest>(StringComparer.Ordinal);
        while (
            Clock.GetElapsedTime(startedAt) < s_listSegmentsEvery && await timer.WaitForNextTickAsync(cancellationToken)
        )
        {
            foreach (
                var last in tracker
                    .NewestSegments(Cluster)
                    .Where(segment => tried.GetValueOrDefault(segment.Source) != segment.OwnDigest)
            )
            {
                tried[last.Source] = last.OwnDigest;
                var report = await copier.AppendAsync(last, cancellationToken);
                Show(
                    report ?? await copier.RunAsync(_originals, _copied, cancellationToken),
                    isComplete: report is null
                );
            }
        }

        void Show(CopyReport report, bool isComplete = true) =>
            Change(status =>
                status with
                {
                    NewestSegments = copier.Newest,
                    Segments = new CopyPart
                    {
                        Findings = isComplete || report.Findings.Count > 0 ? report.Findings : status.Segments.Findings,
                    },
                }
            );
    }

    private CopyStatus Change(Func<CopyStatus, CopyStatus> change) => tracker.Change(Cluster, copy.StoreName, change);
}
