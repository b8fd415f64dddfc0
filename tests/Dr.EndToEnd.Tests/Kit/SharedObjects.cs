using Dr.Testing.Datasets;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>One API server with the object dataset, for all read-only tests of the lane. Started on first use.</summary>
public sealed class SharedObjects : IAsyncDisposable
{
    private readonly Lazy<Task<ApiServer>> _server = new(StartAsync);
    private ObjectStage? _stage;
    private ObjectExport? _export;

    public Task<ApiServer> GetAsync() => _server.Value;

    /// <summary>One export of the dataset, for tests that do not change its files. The tests of a lane run one at a time.</summary>
    internal async Task<ObjectExport> ExportAsync()
    {
        _stage ??= ObjectStage.Create(await GetAsync());
        return _export ??= await _stage.ExportAsync(TestContext.Current.CancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        if (_stage is not null)
        {
            await _stage.DisposeAsync();
        }

        if (_server is { IsValueCreated: true, Value.IsCompletedSuccessfully: true })
        {
            await (await _server.Value).DisposeAsync();
        }
    }

    private static async Task<ApiServer> StartAsync()
    {
        var server = await ApiServer.StartAsync();
        try
        {
            await ObjectDataset.LoadAsync(server);
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }
}
