using Dr.Catalogs;
using Dr.Errors;
using Dr.Infrastructure.Wording;
using Dr.Modules.Sources;
using Dr.Runs;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Gateway;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Starts the captures of one cluster's namespaces in this process. Safe for concurrent use.</summary>
public sealed class NamespaceBackups(TimeProvider clock) : IDisposable
{
    /// <summary>The most captures that a process should run at once. Each has a restic on a node, and a connection.</summary>
    public const int MaxRunning = 16;

    // Only a few short captures run at once, to spare the nodes. One that takes longer makes room, so that it delays no other.
    private const int MaxStarting = 4;
    private static readonly TimeSpan s_short = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_siteLifetime = TimeSpan.FromMinutes(1);

    private readonly SemaphoreSlim _starting = new(MaxStarting);
    private readonly Lock _lock = new();
    private (Task<VolumeSite> Site, DateTimeOffset ReadAt)? _last;

    /// <summary>The namespaces that have a volume to copy.</summary>
    /// <exception cref="DrException">The API server or the store failed.</exception>
    public async Task<IReadOnlyList<string>> ListAsync(SourceContext context, CancellationToken cancellationToken) =>
        (await SurveyAsync(context, cancellationToken)).Namespaces;

    /// <summary>Captures a namespace, and commits the result, also if it is a <see cref="NamespaceCapture.Failure"/>.</summary>
    /// <param name="dueAt">The capture has the claims of this time or later.</param>
    /// <param name="isRepeated">Whether to capture it although another run has done so since that time.</param>
    /// <param name="copiedSince">A followed database that was copied since then is not copied again. Null to copy all.</param>
    /// <returns>Null if there was nothing to do.</returns>
    /// <exception cref="LeaseHeldException">The namespace is being captured, or its repository pruned.</exception>
    /// <exception cref="DrException">The API server or the store failed.</exception>
    public async Task<NamespaceCapture?> CaptureAsync(
        SourceContext context,
        string space,
        CaptureKind kind,
        DateTimeOffset dueAt,
        bool isRepeated,
        DateTimeOffset? copiedSince,
        CancellationToken cancellationToken
    )
    {
        await _starting.WaitAsync(cancellationToken);
        var capture = Task.Run(RunAsync, cancellationToken);
        await ((Task)capture)
            .WaitAsync(s_short, clock, CancellationToken.None)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _starting.Release();
        return await capture;

        async Task<NamespaceCapture?> RunAsync()
        {
            await using var lease = await new RepositoryLeases(context.RequiredStorage).ForCaptureAsync(
                space,
                cancellationToken
            );
            var earlier = (await CaptureLog.Of(context.RequiredStorage).ListAsync(space, cancellationToken))[space]
                .ToList();
            if (
                !isRepeated
                && earlier.Find(entry => entry.IsForPoints || copiedSince is not null)
                    is { Kind: not CaptureKind.Failed } newest
                && newest.IsSince(dueAt, clock.GetUtcNow())
            )
            {
                return null;
            }

            var run = new CaptureRun(
                OptionsOf(context) with
                {
                    CopiedSince = copiedSince,
                },
                context,
                space,
                kind,
                earlier
            );
            return await context.Progress.StepAsync(
                $"volumes/{space}",
                $"back up the volumes of namespace {space}",
                async () => await run.RunAsync(await SiteAsync(context, dueAt, cancellationToken), cancellationToken),
                Describe,
                Phases.BackUpVolumes
            );
        }
    }

    /// <summary>The result of a capture, in a few words.</summary>
    public static string Describe(NamespaceCapture capture)
    {
        var current = capture.Snapshots().Where(snapshot => !snapshot.IsStale).ToList();
        return $"{current.Count} of {HumanText.Count(capture.Volumes.Count, "volume")} stored, {HumanText.Size(current.Sum(snapshot => snapshot.Bytes))}, {HumanText.Size(current.Sum(snapshot => snapshot.AddedBytes))} added";
    }

    public void Dispose() => _starting.Dispose();

    internal async Task<VolumeSurvey> SurveyAsync(SourceContext context, CancellationToken cancellationToken) =>
        new(OptionsOf(context), context, await SiteAsync(context, clock.GetUtcNow(), cancellationToken), []);

    private static VolumeOptions OptionsOf(SourceContext context) =>
        context.Configured.OfType<VolumeOptions>().FirstOrDefault()
        ?? throw new DrException(
            ErrorCode.Usage,
            $"cannot back up a namespace of cluster {context.Cluster}: dr.yaml has no volumes for it",
            "add clusters[].volumes to dr.yaml; see docs/guides/back-up-volumes.md"
        );

    // If each capture listed the cluster, the work would grow with the square of its size.
    private Task<VolumeSite> SiteAsync(SourceContext context, DateTimeOffset dueAt, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            var now = clock.GetUtcNow();
            if (
                _last is not ({ IsFaulted: false, IsCanceled: false }, var readAt)
                || readAt < dueAt
                || (now - readAt).Duration() > s_siteLifetime
            )
            {
                _last = (Task.Run(() => ReadSiteAsync(context, cancellationToken), cancellationToken), now);
            }

            return _last.Value.Site;
        }
    }

    private static async Task<VolumeSite> ReadSiteAsync(SourceContext context, CancellationToken cancellationToken)
    {
        // The newest point may be an interim one, which is not checked.
        var storage = context.RequiredStorage;
        var points = await ListedObjects.ReadAsync(storage.Store, storage.Layout.PointsPrefix, cancellationToken);
        var proofs = await ListedObjects.ReadAsync(storage.Store, storage.Layout.ProofsPrefix, cancellationToken);
        var newest = points
            .Where(point => point.Value.Documents.Count > 0)
            .OrderByDescending(point => point.Key)
            .Take(2)
            .ToDictionary();
        var entries = (await storage.Catalog().ListAsync(newest, proofs, cancellationToken)).Points;
        var recent =
            entries.Count > 0
                ? [.. entries.Select(entry => entry.Point)]
                : await storage.Catalog().ReadRecentAsync(DateTimeOffset.MaxValue, cancellationToken);
        var site = await VolumeSite.ReadAsync(OptionsOf(context), context with { Recent = recent }, cancellationToken);
        site.Checked = entries;
        return site;
    }
}
