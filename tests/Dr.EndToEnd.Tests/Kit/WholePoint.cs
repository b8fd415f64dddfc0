using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>One point with etcd and a small database, for all tests of a class. Created on first use.</summary>
public sealed class WholePoint(SharedSource source, SharedMariaDb databases) : IAsyncDisposable
{
    public const string Truth = "the truth";

    private readonly SemaphoreSlim _making = new(1);
    private Stage? _made;

    /// <summary>Returns a copy for a test to work on.</summary>
    internal async Task<Stage> CopyAsync(CancellationToken cancellationToken)
    {
        await _making.WaitAsync(cancellationToken);
        try
        {
            return (_made ??= await MakeAsync(cancellationToken)).Copy();
        }
        finally
        {
            _making.Release();
        }
    }

    /// <summary>Creates a small database on that server, and adds it to the installation's sources.</summary>
    internal static async Task AddDatabaseAsync(Stage stage, SqlServer server, CancellationToken cancellationToken)
    {
        var schema = await server.CreateSchemaAsync(cancellationToken: cancellationToken);
        await server.ExecuteAsync(
            $"CREATE TABLE ledger (id INT PRIMARY KEY, entry VARCHAR(40)); INSERT INTO ledger VALUES (1, '{Truth}'), (2, 'more')",
            schema,
            cancellationToken
        );
        stage.Configure(settings =>
            settings with
            {
                MySql = [.. DatabaseStage.Access(server, server.Root), $"schemas: [\"{schema}\"]"],
            }
        );
    }

    public async ValueTask DisposeAsync()
    {
        if (_made is { } made)
        {
            await made.DisposeAsync();
        }

        _making.Dispose();
    }

    private async Task<Stage> MakeAsync(CancellationToken cancellationToken)
    {
        var stage = await source.StageAsync();
        await AddDatabaseAsync(stage, await databases.GetAsync(), cancellationToken);
        (await stage.BackUpAsync(cancellationToken)).AssertExitCode(0);
        return stage;
    }
}
