using System.Threading.Channels;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Runs;
using Dr.Segments;
using Dr.Service.Logging;
using Dr.Service.Pruning;
using Dr.Service.Work;
using Microsoft.Extensions.Logging;

namespace Dr.Service.Copying;

/// <summary>
/// Keeps one copy of one cluster current. Points, segments and the logs of databases have a loop each, so that none delays another.
/// None uses a job slot or the primary's lease, so a copy that is down cannot delay a backup.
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

    private readonly Channel<bool> _wake = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite }
    );
    private readonly UnattendedPrune _prune = new(copy.StoreState);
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
            CopySegmentsAsync(
                cluster.Continuous is null ? [] : [.. cluster.Sources.Select(source => source.Name)],
                (status, change) => status with { Segments = change(status.Segments) },
                cancellationToken
            ),
            CopySegmentsAsync(
                cluster.Continuous is { Databases: true } ? [StreamIndex.Source] : [],
                (status, change) => status with { Databases = change(status.Databases) },
                cancellationToken
            )
        );

    private Task CopySegmentsAsync(
        IReadOnlyList<string> sources,
        Func<CopyStatus, Func<CopyPart, CopyPart>, CopyStatus> change,
        CancellationToken cancellationToken
    )
    {
        var loop = new SegmentLoop(sources, () => tracker.NewestSegments(Cluster), Show, Clock);
        return sources.Count == 0
            ? Task.CompletedTask
            : RepeatAsync((composition, stop) => loop.RunAsync(composition.Objects, stop), change, cancellationToken);

        void Show(IReadOnlyDictionary<string, SegmentHeader> newest, IReadOnlyList<Finding>? findings) =>
            Change(status =>
                change(status, part => new CopyPart { Findings = findings ?? part.Findings }) with
                {
                    NewestSegments = status
                        .NewestSegments.Where(pair => !sources.Contains(pair.Key) && !newest.ContainsKey(pair.Key))
                        .Concat(newest)
                        .ToDictionary(),
                }
            );
    }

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

    private CopyStatus Change(Func<CopyStatus, CopyStatus> change) => tracker.Change(Cluster, copy.StoreName, change);
}
