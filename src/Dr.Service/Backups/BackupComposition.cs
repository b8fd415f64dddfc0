using Dr.Application.Configuration;
using Dr.Capture;
using Dr.Catalogs;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Hosts;
using Dr.Leases;
using Dr.Locks;
using Dr.Manifests;
using Dr.Modules.Sources;
using Dr.Pipelines.Age;
using Dr.Runs;
using Dr.Service.Work;
using Dr.Signing;
using Dr.Stores;

namespace Dr.Service.Backups;

/// <summary>Assembles the backup of one cluster. Reads all keys first, so that a missing key fails early.</summary>
internal sealed class BackupComposition : IDisposable
{
    private readonly DrConfiguration _configuration;
    private readonly ClusterOptions _cluster;
    private readonly ProgramEnvironment _environment;
    private readonly BandwidthLimiter? _limiter;
    private readonly SigningKey _signingKey;
    private readonly IReadOnlyList<TrustedKey> _trusted;
    private readonly IReadOnlyList<Recipient> _recipients;
    private readonly IObjectStore _store;
    private readonly StoreLayout _layout;

    /// <exception cref="KeyException">A key is missing.</exception>
    /// <exception cref="DrException">The cluster has nothing to capture (<see cref="ErrorCode.Usage"/>).</exception>
    public BackupComposition(
        DrConfiguration configuration,
        ClusterOptions cluster,
        ProgramEnvironment environment,
        BandwidthLimiter? limiter
    )
    {
        if (!cluster.HasSource)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"cluster {cluster.Name} has no source in {configuration.File}, so there is nothing to capture",
                "configure at least one of clusters[].etcd, clusters[].objects, clusters[].mysql and clusters[].keys"
            );
        }

        (_configuration, _cluster, _environment, _limiter) = (configuration, cluster, environment, limiter);
        _recipients = ConfiguredKeys.ReadRecipients(cluster);
        var keys = new ConfiguredKeys(configuration, environment.Variable);
        _signingKey = keys.ReadSigningKey();
        _trusted = [_signingKey.Public, .. TrustedBy(keys)];
        _store = ConfiguredStore.Open(configuration.Store, environment);
        _layout = new StoreLayout(configuration.Store.Prefix, cluster.Name);
    }

    /// <inheritdoc cref="SourceContext.Accepted"/>
    public IReadOnlyList<string> Accepted { get; init; } = [];

    /// <summary>The rate limiter for uploads. Backups of several clusters must share one.</summary>
    public static BandwidthLimiter? LimiterOf(DrConfiguration configuration, ProgramEnvironment environment) =>
        configuration.Store.Bandwidth is { } bandwidth ? new BandwidthLimiter(bandwidth, environment.Clock) : null;

    /// <param name="inspection">See <see cref="BackupRun"/>. Null to create a point unconditionally.</param>
    public async Task<BackupReport> RunAsync(
        Func<CancellationToken, Task<IReadOnlyList<string>>>? inspection,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    )
    {
        var clock = _environment.Clock;
        var random = _environment.Random;
        var catalog = new Catalog(_store, _layout, _trusted);
        var recent = await catalog.ReadRecentAsync(clock.GetUtcNow() - Shrinkage.Memory, cancellationToken);
        var context = _configuration.ContextOf(_cluster, recent, _environment, progress) with
        {
            Accepted = Accepted,
            Storage = ConfiguredStorage.Of(_store, _layout, _configuration, _environment) with
            {
                BandwidthLimiter = _limiter,
            },
        };
        var compared = recent.Count > 0 ? recent : await ReadRecentOfCopiesAsync(cancellationToken);
        await AcceptedNames.RequireKnownAsync(_cluster.Sources, context, compared, cancellationToken);
        var run = new BackupRun(
            [.. _cluster.Sources.Select(source => new DeferredSource(source.Name, () => source.CreateSource(context)))],
            _store,
            _layout,
            new ArtifactSealer(_store, _layout, _recipients, random, progress, _limiter),
            new StoreLeases(_store, _layout, new LinuxLeaseHolders(), clock),
            _signingKey,
            ProgramIdentity.Of(ServiceIdentity.Name),
            recent,
            clock,
            random,
            progress,
            inspection
        )
        {
            // Accepting one item does not accept a loss in the rest of its source.
            Accepted = [.. Accepted.Where(item => !item.Contains(':', StringComparison.Ordinal)).Distinct()],
            Compared = compared,
            LockAsync = new PointLocks(_store, _layout, SourceModules.SharedObjects(_environment), clock).LockAsync,
        };
        return await run.RunAsync(cancellationToken);
    }

    /// <summary>For a backup by hand or from cron. The service makes this check whenever it reads the store.</summary>
    /// <returns>A finding if points have disappeared from the store.</returns>
    public async Task<Finding?> CheckKnownPointsAsync(CancellationToken cancellationToken)
    {
        var ids = await KnownPoints.ListAsync(_store, _layout, cancellationToken);
        return await new KnownPoints(_configuration.State, _store, _layout, _environment.Clock).CheckAsync(
            ids,
            cancellationToken
        );
    }

    public void Dispose()
    {
        _signingKey.Dispose();
        (_store as IDisposable)?.Dispose();
    }

    // After the loss of the primary store, only a copy knows what the sources held, and its prunes must keep that point.
    private async Task<IReadOnlyList<RecoveryPoint>> ReadRecentOfCopiesAsync(CancellationToken cancellationToken)
    {
        var points = new List<RecoveryPoint>();
        foreach (var copy in _configuration.Copies)
        {
            var (recent, _) = await CopyQuery.AskAsync<IReadOnlyList<RecoveryPoint>>(
                _configuration.Using(copy.Name),
                _cluster,
                _environment,
                async (store, stop) =>
                    await store.Catalog.ReadRecentAsync(_environment.Clock.GetUtcNow() - Shrinkage.Memory, stop),
                cancellationToken
            );
            points.AddRange(recent ?? []);
        }

        return [.. points.DistinctBy(point => point.Id).OrderByDescending(point => point.Id)];
    }

    // All trusted keys are used, so that data missing since earlier points is still detected after the signing key is rotated.
    private static IReadOnlyList<TrustedKey> TrustedBy(ConfiguredKeys keys)
    {
        try
        {
            return keys.ReadTrusted();
        }
        catch (KeyException)
        {
            // A missing trusted key must not prevent a backup.
            return [];
        }
    }
}
