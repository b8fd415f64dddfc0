using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>One healthy cluster for all tests that only capture. Started on first use.</summary>
public sealed class SharedSource : IAsyncDisposable
{
    private readonly Lazy<Task<EtcdCluster>> _cluster = new(() => SourceClusters.StartAsync(CancellationToken.None));

    public Task<EtcdCluster> GetAsync() => _cluster.Value;

    internal async Task<Stage> StageAsync() => Stage.Create((await GetAsync()).Endpoints);

    public async ValueTask DisposeAsync()
    {
        if (_cluster is { IsValueCreated: true, Value.IsCompletedSuccessfully: true })
        {
            await (await _cluster.Value).DisposeAsync();
        }
    }
}
