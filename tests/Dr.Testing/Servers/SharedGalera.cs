using Dr.Testing.Datasets;

namespace Dr.Testing.Servers;

/// <summary>
/// One three-node cluster, shared by all tests of a class or collection and started on first use: <c>IClassFixture&lt;SharedGalera&gt;</c>
/// or <c>ICollectionFixture&lt;SharedGalera&gt;</c>, then a constructor parameter. It accepts packets of 64 MiB. Tests use their own
/// schemas and must leave every node synced.
/// </summary>
public sealed class SharedGalera : IAsyncDisposable
{
    private readonly Lazy<Task<GaleraCluster>> _cluster = new(() => GaleraCluster.StartAsync(Dataset.Roomy));

    public Task<GaleraCluster> GetAsync() => _cluster.Value;

    public async ValueTask DisposeAsync()
    {
        if (_cluster is { IsValueCreated: true, Value.IsCompletedSuccessfully: true })
        {
            await (await _cluster.Value).DisposeAsync();
        }
    }
}
