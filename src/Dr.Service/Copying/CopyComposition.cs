using Dr.Application.Configuration;
using Dr.Catalogs;
using Dr.Copies;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Hosts;
using Dr.Leases;
using Dr.Modules.Sources;
using Dr.Runs;
using Dr.Service.Pruning;
using Dr.Signing;
using Dr.Stores;

namespace Dr.Service.Copying;

/// <summary>Assembles the copying of one cluster from one store to another.</summary>
internal sealed class CopyComposition : IDisposable
{
    private readonly IObjectReader _source;
    private readonly IObjectStore _target;
    private readonly ConfiguredKeys _keys;
    private readonly IReadOnlyList<TrustedKey> _trusted;

    /// <param name="from">The configuration whose store is read.</param>
    /// <param name="to">The configuration whose store is written.</param>
    /// <exception cref="Errors.KeyException">No trusted key is configured, or one cannot be read.</exception>
    public CopyComposition(
        DrConfiguration from,
        DrConfiguration to,
        ClusterName cluster,
        ProgramEnvironment environment,
        IProgress<RunEvent> progress
    )
    {
        _keys = new ConfiguredKeys(from, environment.Variable);
        _trusted = _keys.ReadTrusted();
        _source = ConfiguredStore.OpenReader(from.Store, environment);
        _target = ConfiguredStore.Open(to.Store, environment);
        var read = new StoreLayout(from.Store.Prefix, cluster);
        var written = new StoreLayout(to.Store.Prefix, cluster);
        Objects = new ObjectCopier(_source, read, _target, written, _trusted, progress) { Clock = environment.Clock };
        var leases = new StoreLeases(_target, written, new LinuxLeaseHolders(), environment.Clock);
        var policy = to.Cluster($"{cluster}").Retention;
        var timelines = SourceModules.Of(environment).ApplicationData()?.TimelinesIn(_source, read, _trusted);
        Points = new PointCopier(Objects, policy, leases, environment.Clock)
        {
            FindNeedsAsync = timelines is null
                ? null
                : (listing, stop) => timelines.FindNeedsAsync(policy, listing, environment.Clock.GetUtcNow(), stop),
            TargetName = to.StoreName,
            Shared = SourceModules.SharedObjects(environment),
            Known = to.Original is null
                ? null
                : new KnownPoints(to.StoreState, _target, written, environment.Clock, to.StoreName),
            Segments = PruneComposition.SegmentRetentionOf(_source, read, _trusted, environment),
        };
        Segments = new SegmentCopier(Objects, environment.Clock);
    }

    public ObjectCopier Objects { get; }

    public PointCopier Points { get; }

    public SegmentCopier Segments { get; }

    /// <summary>False if the file of a trusted key was replaced, so that new points would not be trusted.</summary>
    public bool HasCurrentKeys() =>
        _keys.ReadTrusted().Select(key => key.Id).SequenceEqual(_trusted.Select(key => key.Id));

    public void Dispose()
    {
        (_source as IDisposable)?.Dispose();
        (_target as IDisposable)?.Dispose();
    }
}
