using System.Collections.Concurrent;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Service.Watching;

namespace Dr.Service.Pruning;

/// <summary><c>dr-service hold</c> and <c>release</c> for the web interface.</summary>
internal sealed class HoldOperations(
    DrConfiguration configuration,
    ProgramEnvironment environment,
    ClusterCatalogs catalogs
)
{
    // Holds are in the store, which must not be queried for every page view.
    private static readonly TimeSpan s_fresh = TimeSpan.FromMinutes(1);

    // A user is waiting, and a page without holds is better than no page.
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(20);
    private readonly ConcurrentDictionary<ClusterName, Reading> _readings = new();
    private readonly StoreProbeWithTimeout _probe = new(s_timeout, environment.Clock);

    /// <summary>The active holds. Null if the store is unavailable; the cluster's page then reports that, and nothing is pruned either.</summary>
    public Task<IReadOnlyList<KeptPoint>?> ReadAsync(ClusterName cluster) =>
        // Not cancellable, because other requests share the result.
        _readings.AddOrUpdate(cluster, Begin, (name, before) => IsFresh(before) ? before : Begin(name)).Points.Value;

    /// <exception cref="DrException">There is no such point, or the store refused.</exception>
    public async Task HoldAsync(
        ClusterName cluster,
        RecoveryPointId point,
        string because,
        string who,
        CancellationToken cancellationToken
    )
    {
        using var composition = Composition(cluster);
        await composition.HoldAsync($"{point}", because, who, cancellationToken);
        _readings.TryRemove(cluster, out _);
    }

    /// <inheritdoc cref="HoldAsync"/>
    public async Task ReleaseAsync(
        ClusterName cluster,
        RecoveryPointId point,
        string because,
        string who,
        CancellationToken cancellationToken
    )
    {
        using var composition = Composition(cluster);
        await composition.ReleaseAsync(point, because, who, cancellationToken);
        _readings.TryRemove(cluster, out _);
    }

    private bool IsFresh(Reading reading) => (environment.Clock.GetUtcNow() - reading.At).Duration() < s_fresh;

    private Reading Begin(ClusterName cluster) => new(environment.Clock.GetUtcNow(), new(() => AskAsync(cluster)));

    private async Task<IReadOnlyList<KeptPoint>?> AskAsync(ClusterName cluster)
    {
        try
        {
            return await _probe.RunAsync(() => ReadHoldsAsync(cluster), CancellationToken.None);
        }
        catch (DrException)
        {
            return null;
        }
    }

    private async Task<IReadOnlyList<KeptPoint>> ReadHoldsAsync(ClusterName cluster)
    {
        using var composition = Composition(cluster);
        var holds = await composition.ReadHoldsAsync(CancellationToken.None);
        return
        [
            .. holds.SelectMany(point => point).Select(hold => new KeptPoint(hold.Id, hold.Because, hold.Who, hold.At)),
        ];
    }

    private PruneComposition Composition(ClusterName cluster) =>
        new(configuration, configuration.Cluster($"{cluster}"), environment, catalogs.Of(cluster));

    private sealed record Reading(DateTimeOffset At, Lazy<Task<IReadOnlyList<KeptPoint>?>> Points);
}
