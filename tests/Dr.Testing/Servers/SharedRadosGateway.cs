namespace Dr.Testing.Servers;

/// <summary>
/// One S3 server, shared by all tests of an assembly and started on first use:
/// <c>[assembly: AssemblyFixture(typeof(SharedRadosGateway))]</c>, then a constructor parameter. Tests use their own buckets. A test that
/// stops or pauses the server starts its own.
/// </summary>
public sealed class SharedRadosGateway : IAsyncDisposable
{
    private readonly Lazy<Task<RadosGateway>> _gateway = new(() => RadosGateway.StartAsync());

    public Task<RadosGateway> GetAsync() => _gateway.Value;

    public async ValueTask DisposeAsync()
    {
        if (_gateway is { IsValueCreated: true, Value.IsCompletedSuccessfully: true })
        {
            await (await _gateway.Value).DisposeAsync();
        }
    }
}
