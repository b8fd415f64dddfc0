using Dr.Application.Configuration;
using Dr.Catalogs;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Hosts;
using Dr.Leases;
using Dr.Manifests;
using Dr.Retention;
using Dr.Runs;
using Dr.Segments;
using Dr.Service.Work;
using Dr.Signing;
using Dr.Stores;

namespace Dr.Service.Pruning;

/// <summary>Assembles pruning, holding and releasing for one cluster.</summary>
/// <param name="catalog">A catalog to reuse; if null, one is created.</param>
internal sealed class PruneComposition(
    DrConfiguration configuration,
    ClusterOptions cluster,
    ProgramEnvironment environment,
    Catalog? catalog = null
) : IDisposable
{
    private readonly ConfiguredKeys _keys = new(configuration, environment.Variable);
    private readonly IObjectStore _store = ConfiguredStore.Open(configuration.Store, environment);
    private readonly StoreLayout _layout = new(configuration.Store.Prefix, cluster.Name);

    private Catalog? _catalog = catalog;

    private Catalog Catalog =>
        _catalog ??= new Catalog(_store, _layout, _keys.ReadTrusted(), SourceModules.SharedObjects(environment));

    private StoreLeases Leases => new(_store, _layout, new LinuxLeaseHolders(), environment.Clock);

    /// <exception cref="KeyException">No trusted key is configured, or one cannot be read.</exception>
    public Pruner Pruner(IProgress<RunEvent> progress) =>
        new(_store, Catalog, cluster.Retention, Leases, environment.Clock, progress)
        {
            Shared = ConfiguredStorage.SharedData(_store, _layout, configuration, environment),
            Segments = SegmentRetentionOf(_store, _layout, _keys.ReadTrusted(), environment),
        };

    public static SegmentRetention SegmentRetentionOf(
        IObjectReader reader,
        StoreLayout layout,
        IReadOnlyList<TrustedKey> trusted,
        ProgramEnvironment environment
    ) =>
        new(
            layout,
            new SegmentReader(reader, layout, trusted),
            (source, manifest) =>
                SourceModules
                    .Of(environment)
                    .FirstOrDefault(module => module.Name == source)
                    ?.Changes?.PositionOf(manifest)
        );

    /// <summary>The active holds.</summary>
    public Task<ILookup<RecoveryPointId, Hold>> ReadHoldsAsync(CancellationToken cancellationToken) =>
        Catalog.ReadHoldsAsync(cancellationToken);

    /// <param name="point">See <see cref="PointSelector"/>.</param>
    /// <param name="cancellationToken">Cancels the wait for a running prune. The hold may already exist by then.</param>
    /// <exception cref="DrException">There is no such point (<see cref="ErrorCode.NoSuchPoint"/>).</exception>
    public async Task<Hold> HoldAsync(string point, string because, string who, CancellationToken cancellationToken)
    {
        var listing = await Catalog.ListAsync(cancellationToken);
        var id = PointSelector.Select(point, listing).Point.Id;
        using var signingKey = _keys.ReadSigningKey();
        return await Holds(signingKey).HoldAsync(id, because, who, cancellationToken);
    }

    /// <summary>The id that the text means in a release. A hold can be released even if its point is damaged or gone.</summary>
    public async Task<RecoveryPointId> IdentifyAsync(string point, CancellationToken cancellationToken) =>
        RecoveryPointId.TryParse(point, out var id)
            ? id
            : PointSelector.Identify(
                point,
                await Catalog.ListAsync(cancellationToken),
                (await ReadHoldsAsync(cancellationToken)).Select(holds => holds.Key)
            );

    /// <returns>The released holds.</returns>
    /// <exception cref="DrException">The point is not held (<see cref="ErrorCode.Usage"/>).</exception>
    public async Task<IReadOnlyList<Hold>> ReleaseAsync(
        RecoveryPointId id,
        string because,
        string who,
        CancellationToken cancellationToken
    )
    {
        using var signingKey = _keys.ReadSigningKey();
        return await Holds(signingKey).ReleaseAsync(id, because, who, cancellationToken);
    }

    /// <inheritdoc cref="PointHolds.ReleaseClusterAsync"/>
    public async Task<ClusterLife> ReleaseClusterAsync(
        RecoveryPointId id,
        string because,
        string who,
        CancellationToken cancellationToken
    )
    {
        using var signingKey = _keys.ReadSigningKey();
        return await Holds(signingKey).ReleaseClusterAsync(id, because, who, cancellationToken);
    }

    public void Dispose() => (_store as IDisposable)?.Dispose();

    private PointHolds Holds(SigningKey signingKey) =>
        new(
            _store,
            _layout,
            signingKey,
            _keys.ReadTrusted(),
            Leases,
            ProgramIdentity.Of(ServiceIdentity.Name),
            environment.Clock
        );
}
