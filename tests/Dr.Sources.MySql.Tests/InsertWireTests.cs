using System.Globalization;
using System.Text;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Format.Scripts;
using Dr.Sources.MySql.Rows;
using Dr.Sources.MySql.Schemas;
using Dr.Testing;
using Dr.Testing.Datasets;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests;

/// <summary>Rows sent to the server as parameter values must be indistinguishable from the same rows sent as text.</summary>
public sealed class InsertWireTests(SharedMariaDb mariaDb)
{
    private const string Attempted = "add rows";

    // one INSERT, long enough to be worth preparing
    private const int Enough = 272 << 10;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact, Slow]
    public async Task Boundary_values_of_every_type_load_the_same_as_from_text()
    {
        var server = await mariaDb.GetAsync();
        var schema = await server.CreateSchemaAsync("CHARACTER SET utf8mb4", Cancellation);
        await Dataset.EdgeCasesOf(server).LoadAsync(server, schema, Cancellation);
        await using var session = await DumpFixture.OpenAsync(server);
        var tables = (await new SchemaReader(session).ReadAsync(schema, Cancellation)).Tables;
        var kinds = new HashSet<ColumnKind>();

        foreach (var table in tables)
        {
            var inserts = await InsertsAsync(session, new RowQuery(schema, table.Name, table.Columns));
            var before = await ExecutedAsync(session);

            var (asText, asValues) = await BothWaysAsync(session, schema, table.Name, table.Columns, inserts);

            Assert.True(asText == asValues, $"{table.Name}: {asText} as text, {asValues} as values");
            kinds.UnionWith(
                await ExecutedAsync(session) > before ? table.Columns.Select(column => column.Facts.Kind) : []
            );
        }

        Assert.Equal(
            [ColumnKind.Number, ColumnKind.Real, ColumnKind.Bytes, ColumnKind.Binary],
            kinds.Order().Where(kind => kind != ColumnKind.Packed)
        );
    }

    [Fact]
    public async Task A_server_without_prepared_statements_gets_the_rows_as_text()
    {
        await using var server = await MariaDbServer.StartAsync(Dataset.Roomy);
        var schema = await server.CreateSchemaAsync("", Cancellation);
        await server.ExecuteAsync("SET GLOBAL max_prepared_stmt_count = 0", null, Cancellation);
        await server.ExecuteAsync("CREATE TABLE t (id INT PRIMARY KEY, v VARCHAR(200))", schema, Cancellation);
        await using var session = await DumpFixture.OpenAsync(server);
        await session.ExecuteAsync($"USE {schema}", Attempted, Cancellation);
        var rows = Enumerable.Range(1, 5000).Select(id => $"({id},'{new string('x', 100)}')");
        var insert = Encoding.UTF8.GetBytes($"INSERT INTO `t` (`id`,`v`) VALUES\n{string.Join(",\n", rows)}");

        Assert.Equal(5000, await session.InsertAsync(insert, Attempted, Cancellation));

        Assert.Equal("5000", await server.ScalarAsync("SELECT COUNT(*) FROM t", schema, Cancellation));
    }

    /// <summary>The rows of a table, repeated, as a dump writes them.</summary>
    private static Task<byte[]> InsertsAsync(MySqlSession session, RowQuery query) =>
        DedicatedThread.RunAsync(() =>
        {
            using var sink = new MemoryStream();
            var writer = new InsertWriter(query.TableName, query.Columns, sink);
            var rows = Rows(session, query);
            while (rows.Count > 0 && sink.Length < Enough)
            {
                rows.ForEach(writer.Add);
            }

            writer.End();
            return sink.ToArray();
        });

    private static List<RowBuffer> Rows(MySqlSession session, RowQuery query)
    {
        using var stream = new RowStream(session, query, Cancellation);
        var rows = new List<RowBuffer>();
        for (var row = new RowBuffer(); stream.Read(row); row = new RowBuffer())
        {
            rows.Add(row);
        }

        return rows;
    }

    private static async Task<(TableDigest AsText, TableDigest AsValues)> BothWaysAsync(
        MySqlSession session,
        string schema,
        string table,
        IReadOnlyList<ColumnRule> columns,
        byte[] inserts
    )
    {
        var name = Sql.Name(table);
        string[] prepare =
        [
            $"USE {schema}",
            $"RENAME TABLE {name} TO dr_captured",
            .. SessionHeader.Settings("binary").Split(";\n", StringSplitOptions.RemoveEmptyEntries),
            // no keys, so that a row can be inserted many times
            $"CREATE TABLE {name} AS SELECT {Sql.Names(columns.Select(column => column.Facts.Name))} FROM dr_captured LIMIT 0",
        ];
        foreach (var statement in prepare)
        {
            await session.ExecuteAsync(statement, Attempted, Cancellation);
        }

        var digests = new List<TableDigest>();
        foreach (var asValues in (bool[])[false, true])
        {
            using var reader = new SqlScriptReader(new MemoryStream(inserts), int.MaxValue);
            while (await reader.ReadAsync(Cancellation))
            {
                await (
                    asValues
                        ? session.InsertAsync(reader.Statement, Attempted, Cancellation)
                        : session.ExecuteAsync(Encoding.UTF8.GetString(reader.Statement.Span), Attempted, Cancellation)
                );
            }

            digests.Add(await TableDigests.ComputeAsync(session, new RowQuery(schema, table, columns), Cancellation));
            await session.ExecuteAsync($"TRUNCATE TABLE {name}", Attempted, Cancellation);
        }

        await session.ExecuteAsync($"DROP TABLE {name}, dr_captured", Attempted, Cancellation);
        return (digests[0], digests[1]);
    }

    private static async Task<long> ExecutedAsync(MySqlSession session) =>
        long.Parse(
            (await session.FirstAsync("SHOW SESSION STATUS LIKE 'Com_stmt_execute'", Attempted, Cancellation))!.Values[
                1
            ]!,
            CultureInfo.InvariantCulture
        );
}
