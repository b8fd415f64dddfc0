using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>A proxy in front of each member of a cluster, which stalls a snapshot partway through.</summary>
internal sealed class SlowMembers : IAsyncDisposable
{
    private readonly List<FaultProxy> _proxies;
    private readonly List<ProxyFault> _stalls;

    private SlowMembers(EtcdCluster cluster, long bytes)
    {
        _proxies = [.. cluster.Members.Select(member => FaultProxy.Before(member.Address, 2379))];
        _stalls = [.. _proxies.Select(proxy => proxy.Add(ProxyFault.StallAfter(bytes, ProxyDirection.FromServer)))];
    }

    public IReadOnlyList<string> Endpoints => [.. _proxies.Select(proxy => $"http://{proxy.Address}")];

    /// <param name="cluster">The cluster whose members are proxied.</param>
    /// <param name="share">The fraction of the database that passes before the stall.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    public static async Task<SlowMembers> StalledAsync(
        EtcdCluster cluster,
        double share,
        CancellationToken cancellationToken
    ) => new(cluster, (long)(share * await SourceClusters.SizeAsync(cluster, cancellationToken)));

    public Task StandStillAsync(CancellationToken cancellationToken) =>
        Waiting.UntilAsync(
            "the snapshot stands still",
            Waiting.WaitTimeout,
            _ => Task.FromResult(_stalls.Exists(stall => stall.Exercised > 0)),
            cancellationToken
        );

    public void GoOn() => _proxies.ForEach(proxy => proxy.Clear());

    public async ValueTask DisposeAsync()
    {
        foreach (var proxy in _proxies)
        {
            await proxy.DisposeAsync();
        }
    }
}
