using Dr.Testing.Servers;

namespace Dr.Sources.Etcd.Tests;

/// <summary>The bytes of a real member's snapshot, for all tests of a class.</summary>
public sealed class CapturedSnapshot : IAsyncLifetime
{
    public IReadOnlyList<byte> Bytes { get; private set; } = [];

    public async ValueTask InitializeAsync()
    {
        await using var cluster = await EtcdCluster.StartAsync(new EtcdClusterOptions { Members = 1 });
        await cluster.Gateway.LoadAsync(KubernetesKeys.Generate(100));
        Bytes = (await new CaptureScenario(CaptureScenario.ConnectionTo(cluster)).CaptureAsync()).Snapshot;
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
