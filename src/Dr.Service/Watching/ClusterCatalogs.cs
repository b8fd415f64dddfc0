using System.Collections.Concurrent;
using Dr.Application.Configuration;
using Dr.Application.Status;
using Dr.Catalogs;
using Dr.Drills;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Segments;
using Dr.Signing;
using Dr.Sources.Volumes.Format;
using Dr.Stores;

namespace Dr.Service.Watching;

/// <summary>One catalog per cluster, shared across this process so that each document is read once.</summary>
internal sealed class ClusterCatalogs(DrConfiguration configuration, ProgramEnvironment environment) : IDisposable
{
    // Callers poll again soon, and one lost object must not delay every poll for minutes.
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(20);

    private readonly ConcurrentDictionary<ClusterName, (string Keys, Catalog Catalog)> _catalogs = new();
    private readonly ConcurrentDictionary<ClusterName, ProtectionReader> _protection = new();
    private readonly ConcurrentDictionary<ClusterName, KnownPoints> _known = new();
    private readonly IObjectReader _reader = ConfiguredStore.OpenReader(Impatient(configuration.Store), environment);

    /// <remarks>Replaced key files take effect at once, as they do for signing. Otherwise new points would not be trusted.</remarks>
    /// <exception cref="KeyException">No trusted key is configured, or one cannot be read.</exception>
    public Catalog Of(ClusterName cluster)
    {
        var trusted = new ConfiguredKeys(configuration, environment.Variable).ReadTrusted();
        var keys = string.Join(' ', trusted.Select(key => key.Id));
        if (_catalogs.TryGetValue(cluster, out var known) && known.Keys == keys)
        {
            return known.Catalog;
        }

        var catalog = new Catalog(
            _reader,
            new StoreLayout(configuration.Store.Prefix, cluster),
            trusted,
            SourceModules.SharedObjects(environment)
        );
        _catalogs[cluster] = (keys, catalog);
        return catalog;
    }

    /// <exception cref="KeyException">No trusted key is configured, or one cannot be read.</exception>
    public SegmentReader SegmentsOf(ClusterName cluster) =>
        new(
            _reader,
            new StoreLayout(configuration.Store.Prefix, cluster),
            new ConfiguredKeys(configuration, environment.Variable).ReadTrusted()
        );

    public ProtectionReader ProtectionOf(ClusterName cluster) =>
        _protection.GetOrAdd(
            cluster,
            name =>
                new(configuration, configuration.Cluster($"{name}"), environment, _reader)
                {
                    IsCheckedHere = configuration.Identities.Count > 0,
                }
        );

    /// <summary>It can only list them, because it trusts no key.</summary>
    public CaptureLog CapturesOf(ClusterName cluster) =>
        new(_reader, new StoreLayout(configuration.Store.Prefix, cluster), []);

    public KnownPoints KnownOf(ClusterName cluster) =>
        _known.GetOrAdd(
            cluster,
            name => new KnownPoints(
                configuration.State,
                _reader,
                new StoreLayout(configuration.Store.Prefix, name),
                environment.Clock
            )
        );

    /// <summary>The signed HTML report of a drill.</summary>
    /// <exception cref="DrException">It cannot be read, or no trusted key signed it.</exception>
    public Task<byte[]> ReadPageAsync(DrillReport drill, CancellationToken cancellationToken) =>
        SignedDocuments.ReadAsync(
            _reader,
            new StoreLayout(configuration.Store.Prefix, drill.Cluster).DrillPage(drill.At),
            new ConfiguredKeys(configuration, environment.Variable).ReadTrusted(),
            cancellationToken
        );

    public void Dispose() => (_reader as IDisposable)?.Dispose();

    private static StoreOptions Impatient(StoreOptions store) =>
        store.WithRetry(retry => retry.MaxTime > s_timeout ? retry with { MaxTime = s_timeout } : retry);
}
