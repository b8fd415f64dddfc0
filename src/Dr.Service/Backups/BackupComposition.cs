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
using Dr.Retention;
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

    private readonly SigningKey _signingKey;
    private readonly IReadOnlyList<TrustedKey> _trusted;
    private readonly IReadOnlyList<Recipient> _recipients;
    private readonly IObjectStore _store;
    private readonly IDisposable? _ownConnections;
    private readonly StoreLayout _layout;

    /// <param name="store">A connection to share with other jobs; null to open one.</param>
    /// <exception cref="KeyException">A key is missing.</exception>
    /// <exception cref="DrException">The cluster has nothing to capture (<see cref="ErrorCode.Usage"/>).</exception>
    public BackupComposition(
        DrConfiguration configuration,
        ClusterOptions cluster,
        ProgramEnvironment environment,
        IObjectStore? store = null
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

        (_configuration, _cluster, _environment) = (configuration, cluster, environment);
        _recipients = ConfiguredKeys.ReadRecipients(cluster);
        var keys = new ConfiguredKeys(configuration, environment.Variable);
        _signingKey = keys.ReadSigningKey();
        _trusted = [_signingKey.Public, .. TrustedBy(keys)];
        _store = store ?? ConfiguredStore.Open(configuration.Store, environment);
        _ownConnections = store is null ? _store as IDisposable : null;
        _layout = new StoreLayout(configuration.Store.Prefix, cluster.Name);
    }

    /// <inheritdoc cref="SourceContext.Accepted"/>
    public IReadOnlyList<string> Accepted { get; init; } = [];

    /// <inheritdoc cref="SourceContext.Jobs"/>
    public CaptureJobs? Jobs { get; init; }

    /// <summary>For the capture of namespaces. It has no recent points.</summary>
    public SourceContext ContextOf(IProgress<RunEvent> progress) =>
        _configuration.ContextOf(_cluster, [], _environment, progress) with
        {
            Accepted = Accepted,
            Jobs = Jobs,
            Storage = ConfiguredStorage.Of(_store, _layout, _configuration, _environment) with
            {
                Catalog = () => new Catalog(_store, _layout, _trusted),
                Trusted = () => _trusted,
                Sign = content => _signingKey.Sign(content),
                DeriveSecret = _signingKey.DeriveSecret,
                Recipients = _recipients,
            },
        };

    /// <summary>The same with the recent points, and the points with which a backup is compared.</summary>
    /// <exception cref="DrException">A name in <see cref="Accepted"/> is unknown.</exception>
    public async Task<(SourceContext Context, IReadOnlyList<RecoveryPoint> Compared)> ReadContextAsync(
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    )
    {
        var context = ContextOf(progress) with { Recent = await ReadRecentAsync(cancellationToken) };
        var compared = context.Recent.Count > 0 ? context.Recent : await ReadRecentOfCopiesAsync(cancellationToken);
        await AcceptedNames.RequireKnownAsync(_cluster.Sources, context, compared, cancellationToken);
        return (context, compared);
    }

    /// <param name="inspection">See <see cref="BackupRun"/>. Null to create a point unconditionally.</param>
    public async Task<BackupReport> RunAsync(
        Func<CancellationToken, Task<IReadOnlyList<string>>>? inspection,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    )
    {
        var clock = _environment.Clock;
        var random = _environment.Random;
        var (context, compared) = await ReadContextAsync(progress, cancellationToken);
        var sources = new List<ISource>();
        foreach (var source in _cluster.Sources)
        {
            var prepared = await source.PrepareAsync(context, cancellationToken);
            // Other runs may have added points meanwhile.
            context = prepared is null ? context : context with { Recent = await ReadRecentAsync(cancellationToken) };
            sources.Add(new DeferredSource(source.Name, () => (prepared ?? source.CreateSource)(context)));
        }

        var run = new BackupRun(
            sources,
            _store,
            _layout,
            new ArtifactSealer(_store, _layout, _recipients, random, progress),
            new StoreLeases(_store, _layout, new LinuxLeaseHolders(), clock),
            _signingKey,
            ProgramIdentity.Of(ServiceIdentity.Name),
            context.Recent,
            clock,
            random,
            progress,
            inspection
        )
        {
            // Accepting one item does not accept a loss in the rest of its source.
            Accepted = [.. Accepted.Where(item => !item.Contains(':', StringComparison.Ordinal)).Distinct()],
            Compared = context.Recent.Count > 0 ? context.Recent : compared,
            Lives = await ReadLivesAsync(context.Recent.Count > 0 ? context.Recent : compared, cancellationToken),
            GuardAsync = GuardAsync,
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
        _ownConnections?.Dispose();
    }

    /// <summary>The clusters that have had this name, with what has been restored or released since the last backup.</summary>
    private async Task<IReadOnlyList<ClusterLife>> ReadLivesAsync(
        IReadOnlyList<RecoveryPoint> recent,
        CancellationToken cancellationToken
    )
    {
        var lives = ClusterLives.Of(recent);
        if (!lives.Any(life => life.IsAwaited))
        {
            return lives;
        }
        try
        {
            var settled = await ReadSettledAsync(cancellationToken);
            return [.. lives.Select(life => settled.Find(other => other.Uid == life.Uid && life.IsAwaited) ?? life)];
        }
        catch (DrException) when (!cancellationToken.IsCancellationRequested)
        {
            // A later backup records it.
            return lives;
        }
    }

    private async Task<List<ClusterLife>> ReadSettledAsync(CancellationToken cancellationToken)
    {
        var now = _environment.Clock.GetUtcNow();
        var listing = await new Catalog(_store, _layout, _trusted).ListAsync(cancellationToken);
        var timelines = SourceModules.Of(_environment).ApplicationData()?.TimelinesIn(_store, _layout, _trusted);
        var restored = timelines is null
            ? []
            : (await timelines.ReadOverviewAsync(new(listing, _cluster.Retention, now), cancellationToken)).Restored;
        return
        [
            .. listing.Replaced.Where(life => !life.IsAwaited),
            .. restored.Select(life => life with { RestoredAt = now }),
        ];
    }

    private async Task GuardAsync(Manifest manifest, CancellationToken cancellationToken)
    {
        var guard = new PruneGuard(_store, _layout);
        if (manifest.Lives is { Count: > 1 })
        {
            await guard.GuardDataAsync(content => _signingKey.Sign(content), cancellationToken);
        }
        if (PruneGuard.IsNeededFor(manifest))
        {
            await guard.GuardPointsAsync(manifest.Id, cancellationToken);
        }
    }

    private Task<IReadOnlyList<RecoveryPoint>> ReadRecentAsync(CancellationToken cancellationToken) =>
        new Catalog(_store, _layout, _trusted).ReadRecentAsync(
            _environment.Clock.GetUtcNow() - Shrinkage.Memory,
            cancellationToken
        );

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
