using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Format.Scripts;
using Dr.Sources.MySql.Rows;
using Dr.Sources.MySql.Schemas;
using Dr.Testing;
using Dr.Testing.Datasets;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests;

/// <summary>Without MySqlConnector's private members, a session uses the public API and gives the same results.</summary>
public sealed class PublicApiFallbackTests(SharedMariaDb mariaDb, SharedMySql mySql)
{
    private const string Attempted = "copy rows";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_pinned_MySqlConnector_has_the_private_members_of_the_fast_path()
    {
        await using var session = await DumpFixture.OpenAsync(await mariaDb.GetAsync());

        Assert.True(session.HasFastPath, "adapt the accessors in StatementWire to this version of MySqlConnector");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true, Traits = [Tier.Name, Tier.Slow])]
    public async Task The_fallback_dumps_and_loads_every_type_as_the_fast_path_does(bool isMySql)
    {
        SqlServer server = isMySql ? await mySql.GetAsync() : await mariaDb.GetAsync();
        var schema = await server.CreateSchemaAsync("CHARACTER SET utf8mb4", Cancellation);
        await Dataset.EdgeCasesOf(server).LoadAsync(server, schema, Cancellation);
        await using var fast = await DumpFixture.OpenAsync(server);
        await using var fallback = await OpenFallbackAsync(server);
        var tables = (await new SchemaReader(fast).ReadAsync(schema, Cancellation)).Tables;
        Assert.NotEmpty(tables);

        foreach (var table in tables)
        {
            var query = new RowQuery(schema, table.Name, table.Columns);
            var dump = Dump(fast, query);

            Assert.True(dump.AsSpan().SequenceEqual(Dump(fallback, query)), $"the dumps of {table.Name} differ");
            Assert.Equal(
                await LoadAsync(server, query, dump, hasFastPath: true),
                await LoadAsync(server, query, dump, hasFastPath: false)
            );
        }
    }

    [Fact]
    public async Task A_cancelled_read_ends_its_statement_on_the_server()
    {
        var server = await mariaDb.GetAsync();
        var schema = await server.CreateSchemaAsync("", Cancellation);
        const string view = "CREATE VIEW endless AS SELECT REPEAT('x', 1000) AS v FROM seq_1_to_1000000000";
        await server.ExecuteAsync(view, schema, Cancellation);
        await using var session = await OpenFallbackAsync(server);
        var query = new RowQuery(schema, "endless", [ColumnRule.Of("v", "text", "text", session.Flavour)]);
        using var cancelled = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);

        Assert.ThrowsAny<OperationCanceledException>(() =>
        {
            using var rows = new RowStream(session, query, cancelled.Token);
            var row = new RowBuffer();
            Assert.True(rows.Read(row));
            cancelled.Cancel();
            while (rows.Read(row)) { }
        });

        var running = $"SELECT COUNT(*) FROM {server.Sessions} WHERE id = {session.Id} AND info LIKE '%endless%'";
        await Waiting.UntilAsync(
            "the statement has ended",
            Waiting.WaitTimeout,
            async token => await server.ScalarAsync(running, null, token) == "0",
            Cancellation
        );
    }

    private static async Task<MySqlSession> OpenFallbackAsync(SqlServer server)
    {
        var session = await DumpFixture.OpenAsync(server);
        session.HasFastPath = false;
        return session;
    }

    private static byte[] Dump(MySqlSession session, RowQuery query)
    {
        using var sink = new MemoryStream();
        var writer = new InsertWriter(query.TableName, query.Columns, sink);
        using var rows = new RowStream(session, query, Cancellation);
        for (var row = new RowBuffer(); rows.Read(row); )
        {
            writer.Add(row);
        }

        writer.End();
        return sink.ToArray();
    }

    private static async Task<(long Rows, TableDigest Digest)> LoadAsync(
        SqlServer server,
        RowQuery source,
        byte[] dump,
        bool hasFastPath
    )
    {
        var copy = source with { Schema = await server.CreateSchemaAsync("CHARACTER SET utf8mb4", Cancellation) };
        var columns = Sql.Names(source.Columns.Select(column => column.Facts.Name));
        await using var session = await DumpFixture.OpenAsync(server);
        session.HasFastPath = hasFastPath;
        await session.ExecuteAsync($"USE {copy.Schema}", Attempted, Cancellation);
        await session.ExecuteAsync(SessionHeader.Settings("binary"), Attempted, Cancellation);
        await session.ExecuteAsync(
            $"CREATE TABLE {copy.Table} AS SELECT {columns} FROM {source.Table} LIMIT 0",
            Attempted,
            Cancellation
        );
        await session.ExecuteAsync("START TRANSACTION", Attempted, Cancellation);
        long rows = 0;
        using var script = new SqlScriptReader(new MemoryStream(dump), int.MaxValue);
        while (await script.ReadAsync(Cancellation))
        {
            rows += await session.InsertAsync(script.Statement, Attempted, Cancellation);
        }

        await session.CommitAsync(Attempted, Cancellation);
        await using var other = await DumpFixture.OpenAsync(server);
        return (rows, await TableDigests.ComputeAsync(other, copy, Cancellation));
    }
}
