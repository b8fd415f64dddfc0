namespace Dr.Testing.Servers;

/// <summary>
/// One MinIO, shared by all tests of an assembly and started on first use: <c>[assembly: AssemblyFixture(typeof(SharedMinio))]</c>, then a
/// constructor parameter. Tests use their own buckets. A test that fills the disk starts its own server.
/// </summary>
public sealed class SharedMinio : IAsyncDisposable
{
    private readonly Lazy<Task<MinioServer>> _server = new(() => MinioServer.StartAsync());

    public Task<MinioServer> GetAsync() => _server.Value;

    public async ValueTask DisposeAsync()
    {
        if (_server is { IsValueCreated: true, Value.IsCompletedSuccessfully: true })
        {
            await (await _server.Value).DisposeAsync();
        }
    }
}
