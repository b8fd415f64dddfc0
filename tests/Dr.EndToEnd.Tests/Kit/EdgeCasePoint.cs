using Dr.Testing.Datasets;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>One point of the edge-case dataset per server, shared by the tests of a class that restore it. Created on first use.</summary>
public sealed class EdgeCasePoint : IAsyncDisposable
{
    private readonly SemaphoreSlim _making = new(1);
    private readonly Dictionary<SqlServer, (DatabaseStage Stage, IReadOnlyList<string> Fingerprint)> _made = [];

    /// <summary>Returns the installation that made the point, for copying, and a description of the source.</summary>
    internal async Task<(DatabaseStage Stage, IReadOnlyList<string> Fingerprint)> GetAsync(SqlServer source)
    {
        await _making.WaitAsync();
        try
        {
            return _made.TryGetValue(source, out var made) ? made : _made[source] = await MakeAsync(source);
        }
        finally
        {
            _making.Release();
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var made in _made.Values)
        {
            await made.Stage.DisposeAsync();
        }

        _making.Dispose();
    }

    private static async Task<(DatabaseStage Stage, IReadOnlyList<string> Fingerprint)> MakeAsync(SqlServer source)
    {
        var schema = await source.CreateSchemaAsync();
        await Dataset.EdgeCases.LoadAsync(source, schema, CancellationToken.None);
        // why: its largest row is several times the size of all others together, and other tests restore it
        await source.ExecuteAsync("DELETE FROM bytes WHERE id = 4", schema, CancellationToken.None);
        var stage = DatabaseStage.Create(source, schema, null, "chunkSize: 1MiB");
        (await stage.Stage.BackUpAsync(CancellationToken.None)).AssertExitCode(0);
        return (stage, await SchemaFingerprint.OfAsync(source, schema, CancellationToken.None));
    }
}
