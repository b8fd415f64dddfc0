using Dr.Application.Verification;
using Dr.Catalogs;
using Dr.Errors;
using Dr.EtcdObjects.Comparison;
using Dr.Infrastructure.CommandLine;
using Dr.Locks;
using Dr.Manifests;
using Dr.Modules.Topology;
using Dr.Opening;
using Dr.Pipelines.Age;
using Dr.Runs;
using Dr.Segments;
using Dr.Signing;
using Dr.Stores;
using Dr.Verification;

namespace Dr.Application.Configuration;

/// <summary>Read-only access to the points of one cluster.</summary>
public sealed class ConfiguredPoints : IDisposable, IAsyncDisposable
{
    private readonly ConfiguredKeys _keys;
    private readonly string _state;
    private readonly SharedVerification _shared;
    private CatalogListing? _listing;

    public ConfiguredPoints(DrConfiguration configuration, ClusterOptions cluster, ProgramEnvironment environment)
    {
        _state = configuration.State;
        IsContinuous = cluster.Continuous is not null;
        _keys = new ConfiguredKeys(configuration, environment.Variable);
        Layout = new StoreLayout(configuration.Store.Prefix, cluster.Name);
        Reader = ConfiguredStore.OpenReader(configuration.Store, environment);
        Trusted = _keys.ReadTrusted();
        Catalog = new Catalog(Reader, Layout, Trusted, SourceModules.SharedObjects(environment));
        Locks = new LockCheck(Reader, Layout, SourceModules.SharedObjects(environment), environment.Clock)
        {
            IsCopy = configuration.Original is not null,
        };
        _shared = new SharedVerification(SourceModules.Of(environment));
    }

    public StoreLayout Layout { get; }

    /// <summary>Whether dr.yaml asks for the changes between the points to be stored.</summary>
    public bool IsContinuous { get; }

    /// <summary>If this cluster has been replaced, no later point is listed. Null lists all points.</summary>
    public string? ClusterUid { get; init; }

    /// <summary>That cluster, once a listing has shown that it was replaced; otherwise null.</summary>
    public ClusterLife? Life { get; private set; }

    public IObjectReader Reader { get; }

    public IReadOnlyList<TrustedKey> Trusted { get; }

    public Catalog Catalog { get; }

    public LockCheck Locks { get; }

    /// <inheritdoc cref="SegmentReader.Cache"/>
    public SegmentCache? SegmentCache { get; init; }

    public SegmentReader Segments => new(Reader, Layout, Trusted) { Cache = SegmentCache };

    public async Task<CatalogListing> ListAsync(CancellationToken cancellationToken)
    {
        var all = await Catalog.ListAsync(cancellationToken);
        Life = all.Replaced.FirstOrDefault(cluster => cluster.Uid == ClusterUid);
        return _listing = Life is null ? all : all.Until(Life);
    }

    /// <summary>The last listing, from which a point was just chosen; or else a new one.</summary>
    public async Task<CatalogListing> ListOnceAsync(CancellationToken cancellationToken) =>
        _listing ?? await ListAsync(cancellationToken);

    /// <summary>Of all points that have a manifest, without reading any.</summary>
    public async Task<IReadOnlyList<RecoveryPointId>> ListIdsAsync(CancellationToken cancellationToken) =>
        await Reader
            .ListAsync(Layout.PointsPrefix, cancellationToken)
            .Where(entry => Path.GetFileName($"{entry.Key}") == StoreLayout.ManifestName)
            .Select(entry => StoreLayout.PointOf(Layout.PointsPrefix, entry.Key))
            .Where(id => id is not null)
            .Select(id => id!.Value)
            .ToListAsync(cancellationToken);

    /// <summary>The point with its state and proofs.</summary>
    public async Task<CatalogEntry> SelectAsync(string text, CancellationToken cancellationToken) =>
        PointSelector.Select(text, await ListAsync(cancellationToken));

    /// <summary>Only the point. An id is opened directly, without listing all points.</summary>
    public async Task<RecoveryPoint> OpenAsync(string text, CancellationToken cancellationToken) =>
        RecoveryPointId.TryParse(text, out var id)
            ? await OpenAsync(id, cancellationToken)
            : (await SelectAsync(text, cancellationToken)).Point;

    /// <inheritdoc cref="ChosenPoint.Select"/>
    public async Task<ChosenPoint> OpenForRestoreAsync(
        string text,
        IReadOnlyList<string> needed,
        CancellationToken cancellationToken
    ) =>
        RecoveryPointId.TryParse(text, out var id)
            ? new ChosenPoint(await OpenAsync(id, cancellationToken))
            : ChosenPoint.Select(text, await ListAsync(cancellationToken), needed);

    public IReadOnlyList<Identity> ReadIdentities() => _keys.ReadIdentities();

    public PointReader Opening() => new(Reader, Layout, ReadIdentities());

    /// <exception cref="KeyException">The depth requires an identity, and there is none.</exception>
    public PointVerification Verifying(VerificationDepth depth, IProgress<RunEvent> progress)
    {
        var identities = depth == VerificationDepth.Opened ? ReadIdentities() : [];
        return new PointVerification(
            new Verifier(Reader, Layout, identities, progress),
            new CompletenessCheck(
                new PointReader(Reader, Layout, identities),
                Path.Combine(_state, RestoreParts.Objects),
                progress
            ),
            _shared,
            new PointReader(Reader, Layout, identities),
            depth
        );
    }

    public void Dispose() => (Reader as IDisposable)?.Dispose();

    ValueTask IAsyncDisposable.DisposeAsync()
    {
        Dispose();
        return ValueTask.CompletedTask;
    }

    private async Task<RecoveryPoint> OpenAsync(RecoveryPointId id, CancellationToken cancellationToken)
    {
        try
        {
            return await Catalog.OpenAsync(id, cancellationToken);
        }
        catch (DrException missing) when (missing.Code == ErrorCode.NoSuchPoint)
        {
            var names = new PointNames(await TryListIdsAsync(cancellationToken));
            throw missing.WithHint(names.Suggest($"{id}"));
        }
    }

    private async Task<IReadOnlyList<RecoveryPointId>> TryListIdsAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await ListIdsAsync(cancellationToken);
        }
        catch (StoreException)
        {
            // The ids only improve a hint, so a failed listing must not replace the error.
            return [];
        }
    }
}
