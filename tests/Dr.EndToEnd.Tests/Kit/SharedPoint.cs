using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>One complete point of a destroyed cluster, for all tests that restore or read. Created on first use.</summary>
public sealed class SharedPoint : IAsyncDisposable
{
    private readonly Lazy<Task<Lost>> _made = new(MakeAsync);

    /// <summary>Returns the shared point. Tests work on copies of its stage.</summary>
    internal Task<Lost> GetAsync() => _made.Value;

    public async ValueTask DisposeAsync()
    {
        if (_made is { IsValueCreated: true, Value.IsCompletedSuccessfully: true })
        {
            var lost = await _made.Value;
            await lost.Stage.DisposeAsync();
            await lost.Cluster.DisposeAsync();
        }
    }

    private static async Task<Lost> MakeAsync()
    {
        var cluster = await SourceClusters.StartAsync(CancellationToken.None);
        var stage = Stage.Create(cluster.Endpoints);
        var report = (await stage.BackUpAsync(CancellationToken.None)).AssertExitCode(0).Json;
        var before = new Keyspace(cluster.Endpoints);
        var keys = await before.KeysAsync(CancellationToken.None);
        await SourceClusters.LoseAsync(cluster, CancellationToken.None);
        return new Lost(stage, (string)report["id"]!, keys, cluster);
    }

    /// <summary>The backup of the destroyed cluster, and its expected content.</summary>
    internal sealed record Lost(Stage Stage, string Point, IReadOnlyList<string> Keys, EtcdCluster Cluster);
}
