using System.Collections.Concurrent;

namespace Dr.Testing.Servers;

/// <summary>
/// One API server per version, shared by all tests of an assembly and started on first use:
/// <c>[assembly: AssemblyFixture(typeof(SharedApiServer))]</c>, then a constructor parameter. Tests use their own namespaces. A test that
/// stops the server, compacts its etcd or removes an API starts its own server.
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
