using Dr.Testing.Datasets;

namespace Dr.Testing.Servers;

/// <summary>
/// One MySQL 9, shared by all tests of an assembly and started on first use: <c>[assembly: AssemblyFixture(typeof(SharedMySql))]</c>, then
/// a constructor parameter. It accepts packets of 64 MiB. Tests use their own schemas. A test that stops the server or changes its
/// variables starts its own server.
/// </summary>
public sealed class SharedMySql : IAsyncDisposable
{
    private readonly Lazy<Task<MySqlServer>> _server = new(() => MySqlServer.StartAsync(Dataset.Roomy));

    public Task<MySqlServer> GetAsync() => _server.Value;

    public async ValueTask DisposeAsync()
    {
        if (_server is { IsValueCreated: true, Value.IsCompletedSuccessfully: true })
        {
            await (await _server.Value).DisposeAsync();
        }
    }
}
