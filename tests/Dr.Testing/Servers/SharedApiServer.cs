using System.Collections.Concurrent;

namespace Dr.Testing.Servers;

/// <summary>
/// One API server of each version for all tests of an assembly, started by the first that asks:
/// <c>[assembly: AssemblyFixture(typeof(SharedApiServer))]</c>, then a constructor parameter. Tests use namespaces of their own; a test that
/// stops the server, compacts its etcd or takes an API away starts its own.
/// </summary>
public sealed class SharedApiServer : IAsyncDisposable
{
    private readonly ConcurrentDictionary<KubernetesVersion, Lazy<Task<ApiServer>>> _servers = new();

    /// <param name="version">Null: 1.34.</param>
    public Task<ApiServer> GetAsync(KubernetesVersion? version = null) =>
        _servers.GetOrAdd(version ?? KubernetesVersion.V134, Begin).Value;

    public async ValueTask DisposeAsync()
    {
        foreach (var server in _servers.Values)
        {
            if (server is { IsValueCreated: true, Value.IsCompletedSuccessfully: true })
            {
                await (await server.Value).DisposeAsync();
            }
        }
    }

    private static Lazy<Task<ApiServer>> Begin(KubernetesVersion version) =>
        new(() => ApiServer.StartAsync(new ApiServerOptions { Version = version }));
}
