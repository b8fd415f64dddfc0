using System.Collections.Concurrent;
using Dr.Application.Configuration;
using Dr.Drills;
using Dr.Protection;
using Dr.Service.Work;

namespace Dr.Service.Watching;

/// <summary>The latest protection status of each cluster.</summary>
internal sealed class ProtectionTracker(
    DrConfiguration configuration,
    ClusterCatalogs catalogs,
    TimeProvider clock,
    IEnumerable<IProtectionObserver> observers
)
{
    // The first poll of years of points in a remote store takes a minute or two.
    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(10);

    private readonly ConcurrentDictionary<ClusterName, ClusterProtection> _seen = new();
    private readonly ConcurrentDictionary<ClusterName, IReadOnlyList<DrillReport>> _drills = new();
    private readonly ConcurrentDictionary<ClusterName, string> _unknown = new();
    private readonly StoreProbeWithTimeout _probe = new(s_timeout, clock);
    private readonly Dictionary<ClusterName, long> _shown = [];
    private readonly Lock _showing = new();
    private long _started;

    /// <summary>Null until the store was read for the first time.</summary>
    public ClusterProtection? Find(ClusterName cluster) => _seen.GetValueOrDefault(cluster);

    /// <summary>The source, if a restore cannot reach its newest stored changes; otherwise null.</summary>
    public RestorableSource? FindCutOff(ClusterName cluster, string source) =>
        Find(cluster)?.Sources.FirstOrDefault(reached => reached.Source == source && reached.IsCutOff);

    /// <summary>The recent drills from any machine, newest first.</summary>
    public IReadOnlyList<DrillReport> DrillsOf(ClusterName cluster) => _drills.GetValueOrDefault(cluster, []);

    /// <summary>Why the last store poll failed; null if it succeeded.</summary>
    public string? WhyUnknown(ClusterName cluster) => _unknown.GetValueOrDefault(cluster);

    /// <summary>Polls the store. The current status is kept if the poll fails or a later poll has already finished.</summary>
    /// <returns>The result of this poll; null if it failed.</returns>
    public async Task<ClusterProtection?> RefreshAsync(ClusterOptions cluster, CancellationToken cancellationToken)
    {
        var number = Interlocked.Increment(ref _started);
        try
        {
            var (protection, drills) = await _probe.RunAsync(
                () => ReadAsync(cluster, cancellationToken),
                cancellationToken
            );
            if (TryShow(cluster.Name, number, () => Keep(protection, drills)))
            {
                Notify(observer => observer.Seen(protection));
            }

            return protection;
        }
        // After any error, polling must continue and the failure must be reported.
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            if (TryShow(cluster.Name, number, () => _unknown[cluster.Name] = exception.Message))
            {
                Notify(observer => observer.Unknown(cluster.Name, exception));
            }

            return null;
        }
    }

    // Polls can finish out of order, and one that started before tonight's backup would remove its point from the page.
    private bool TryShow(ClusterName cluster, long inspection, Action show)
    {
        lock (_showing)
        {
            if (inspection < _shown.GetValueOrDefault(cluster))
            {
                return false;
            }

            _shown[cluster] = inspection;
            show();
            return true;
        }
    }

    private void Keep(ClusterProtection protection, IReadOnlyList<DrillReport> drills)
    {
        _drills[protection.Cluster] = drills;
        _seen[protection.Cluster] = protection;
        _unknown.TryRemove(protection.Cluster, out _);
    }

    private async Task<(ClusterProtection, IReadOnlyList<DrillReport>)> ReadAsync(
        ClusterOptions cluster,
        CancellationToken cancellationToken
    )
    {
        var reading = await catalogs.ProtectionOf(cluster.Name).ReadAsync(catalogs.Of(cluster.Name), cancellationToken);
        var vanished = await catalogs
            .KnownOf(cluster.Name)
            .CheckAsync(reading.Protection.Listing.Ids, cancellationToken);
        var copy = configuration.Copies is [var first, ..] ? first.Name : null;
        return (reading.Protection.With(vanished).WithRefillFrom(copy), reading.Drills);
    }

    private void Notify(Action<IProtectionObserver> report)
    {
        foreach (var observer in observers)
        {
            report(observer);
        }
    }
}
