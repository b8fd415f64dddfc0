using Dr.Capture;
using Dr.Infrastructure.Files;
using Dr.Manifests;
using Dr.Pipelines;
using Dr.Runs;
using Dr.Sources.MySql.Capture;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Rows;
using Dr.Sources.MySql.Schemas;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests;

/// <summary>Captures schemas of a server into plain files, as a backup does before it seals them.</summary>
internal sealed class DumpFixture : IDisposable, IProgress<RunEvent>
{
    private readonly TestFolder _folder = TestFolder.Create("dump");

    /// <summary>Called when an artifact is started, while the others are being written.</summary>
    public Func<ArtifactName, Task> Started { get; set; } = _ => Task.CompletedTask;

    /// <summary>Called when the snapshot is established and nothing has been read.</summary>
    public Func<Task> Health { get; set; } = () => Task.CompletedTask;

    /// <summary>Called before each write to the store, while the reader is blocked.</summary>
    public Action Storing { get; set; } = () => { };

    /// <summary>Called for each step, while that step is blocked.</summary>
    public Action<RunEvent> Reported { get; set; } = _ => { };

    public TimeProvider Clock { get; set; } = TimeProvider.System;

    public static MySqlConnectionOptions Connection(SqlServer server, SqlAccount? account = null)
    {
        var (user, _, file) = account ?? server.Root;
        return new()
        {
            Host = server.Address,
            User = user,
            Password = SecretReference.Parse(file, file),
        };
    }

    public static Task<MySqlSession> OpenAsync(SqlServer server, SqlAccount? account = null) =>
        new MySqlDialer(Connection(server, account), _ => null).OpenAsync(TestContext.Current.CancellationToken);

    /// <summary>Stored code is written after all rows.</summary>
    public static bool IsCode(ArtifactName name) => $"{name}".Contains("80-code", StringComparison.Ordinal);

    /// <summary>Waits until the server's process list has a session that matches the condition.</summary>
    public static Task AwaitSessionAsync(SqlServer server, string which) =>
        Waiting.UntilAsync(
            $"a session with {which}",
            Waiting.WaitTimeout,
            async stop =>
                await server.ScalarAsync($"SELECT COUNT(*) FROM {server.Sessions} WHERE {which}", null, stop) != "0",
            TestContext.Current.CancellationToken
        );

    /// <summary>The digest of every table of a schema, computed on a server.</summary>
    public static async Task<IReadOnlyDictionary<string, TableDigest>> DigestsAsync(SqlServer server, string schema)
    {
        await using var session = await OpenAsync(server);
        var stop = TestContext.Current.CancellationToken;
        var digests = new Dictionary<string, TableDigest>(StringComparer.Ordinal);
        var names = await server.RowsAsync(
            $"SELECT table_name FROM information_schema.tables WHERE table_schema = '{schema}' AND table_type IN ('BASE TABLE', 'SYSTEM VERSIONED')",
            null,
            stop
        );
        var tables = names.Select(row => row[0]).ToHashSet(StringComparer.Ordinal);
        foreach (
            var table in (await TableColumns.ReadAsync(session, schema, stop)).Where(table =>
                tables.Contains(table.Key)
            )
        )
        {
            var query = new RowQuery(schema, table.Key, [.. table]);
            digests[table.Key] = await TableDigests.ComputeAsync(session, query, stop);
        }

        return digests;
    }

    /// <summary>
    /// The query result of each connection of one snapshot, by connection ID. Rows are assigned to connections at random, so the totals of
    /// a dump may be correct even if the connections see different points in time.
    /// </summary>
    public static async Task<IReadOnlyDictionary<long, string?>> AskEachAsync(
        SqlServer server,
        string schema,
        string question,
        SqlAccount? account = null
    )
    {
        var stop = TestContext.Current.CancellationToken;
        var dialer = new MySqlDialer(Connection(server, account), _ => null);
        var control = await dialer.OpenAsync(stop);
        var model = await new SchemaReader(control).ReadAsync(schema, stop);
        var survey = await ServerSurvey.ReadAsync(control, stop);
        var options = new MySqlCaptureOptions { Schemas = [schema], Connections = 8 };
        var taker = new SnapshotTaker(dialer, options, survey, TimeProvider.System);
        await using var snapshot = await taker.TakeAsync(control, [model], stop);
        var answers = new Dictionary<long, string?>();
        for (var turn = 0; turn < snapshot.Connections; turn++)
        {
            // why sequentially: the connection that has been idle longest is used next
            var (connection, answer) = await snapshot.ReadAsync(
                isCovered: true,
                async reader => (reader.Id, await reader.ValueAsync(question, "ask each", stop)),
                stop
            );
            answers.Add(connection, answer);
        }

        return answers;
    }

    public MySqlSource Source(SqlServer server, MySqlCaptureOptions options, SqlAccount? account = null) =>
        new(Connection(server, account), options, _ => null, this, Clock);

    public async Task<Dump> DumpAsync(SqlServer server, MySqlCaptureOptions options, SqlAccount? account = null)
    {
        var stop = TestContext.Current.CancellationToken;
        await using var capture = await Source(server, options, account).BeginAsync(stop);
        await Health();
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = capture.Parallelism, CancellationToken = stop };
        await Parallel.ForEachAsync(
            capture.Artifacts,
            parallel,
            async (artifact, token) =>
            {
                await Started(artifact.Name);
                await WriteAsync(artifact, token);
            }
        );
        var report = await capture.EndAsync(stop);
        var facts = SourceFacts.Read<MySqlFacts>(new() { ["mysql"] = report.Facts.DeepClone() }, "mysql", "a dump")!;
        var contents = SourceFacts.Read<MySqlContents>(
            new() { ["mysql"] = report.SealedFacts!.DeepClone() },
            "mysql",
            "a dump"
        )!;
        // why: the write order differs from the load order
        var files = capture.Artifacts.Select(artifact => FileOf(artifact.Name)).Order(StringComparer.Ordinal);
        return new Dump(report, facts, contents, [.. files]);
    }

    public void Report(RunEvent value) => Reported(value);

    public void Dispose() => _folder.Dispose();

    private string FileOf(ArtifactName name) => _folder.File(name.ToString().Replace('/', '_'));

    private async Task WriteAsync(IArtifactCapture artifact, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                await using var file = File.Create(FileOf(artifact.Name));
                await using var sink = new HashedSink(new Store(file, Storing));
                await artifact.WriteAsync(sink, cancellationToken);
                return;
            }
            catch (Errors.SourceUnavailableException) when (artifact.CanRetry)
            {
                // why: the sealer retries in exactly this case
            }
        }
    }

    private sealed class Store(Stream file, Action storing) : ForwardStream
    {
        public override bool CanWrite => true;

        public override void Write(ReadOnlySpan<byte> buffer)
        {
            storing();
            file.Write(buffer);
        }
    }
}

/// <summary>The result of a capture.</summary>
internal sealed record Dump(SourceReport Report, MySqlFacts Facts, MySqlContents Contents, IReadOnlyList<string> Files)
{
    public MySqlSchemaFacts Schema => Contents.Schemas[0];

    public IReadOnlyDictionary<string, TableDigest> Digests =>
        Schema.Tables.ToDictionary(table => table.Name, table => table.Content, StringComparer.Ordinal);
}
