using Dr.Testing.Servers;

namespace Dr.Sources.Etcd.Tests;

/// <summary>
/// Three members whose keyspace is larger than all transport buffers, for all tests of a class. A test must restart any member that it
/// stops.
/// </summary>
public sealed class LargeKeyspace : IAsyncLifetime
{
    public EtcdCluster Cluster { get; private set; } = null!;

    public static async Task<EtcdCluster> StartAsync(int members)
    {
        var cluster = await EtcdCluster.StartAsync(new EtcdClusterOptions { Members = members });
        await cluster.Gateway.LoadAsync(KubernetesKeys.Generate(5000, smallest: 8000));
        return cluster;
    }

    public async ValueTask InitializeAsync() => Cluster = await StartAsync(members: 3);

    public ValueTask DisposeAsync() => Cluster.DisposeAsync();
}
