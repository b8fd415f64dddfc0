using Dr.Testing.Datasets;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests.Recovery;

/// <summary>One server of each older release line for all tests of a class, started on first use.</summary>
public sealed class OlderMySql : IAsyncDisposable
{
    private readonly Dictionary<string, Lazy<Task<MySqlServer>>> _servers = MySqlVersion.Older.ToDictionary(
        version => version.Number,
        version => new Lazy<Task<MySqlServer>>(() => MySqlServer.StartAsync(version, Dataset.Roomy))
    );

    public Task<MySqlServer> GetAsync(string version) => _servers[version].Value;

    public async ValueTask DisposeAsync()
    {
        foreach (var server in _servers.Values.Where(server => server.IsValueCreated))
        {
            await (await server.Value).DisposeAsync();
        }
    }
}
