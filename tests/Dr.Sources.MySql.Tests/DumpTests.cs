using System.Text.Unicode;
using Dr.Errors;
using Dr.Sources.MySql.Capture;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Rows;
using Dr.Sources.MySql.Schemas;
using Dr.Testing;
using Dr.Testing.Datasets;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests;

/// <summary>A captured schema, loaded with the server's own client, equals the original.</summary>
[Collection(nameof(DumpCollection))]
public sealed partial class DumpTests(SharedMariaDb mariaDb, SharedMySql mySql) : IDisposable
{
    private readonly DumpFixture _fixture = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_stock_MariaDB_client_recreates_the_same_schema_from_the_dump() =>
        await LoadsAgainAsync(await mariaDb.GetAsync());

    [Fact, Slow]
    public async Task The_stock_MySQL_client_recreates_the_same_schema_from_the_dump() =>
        await LoadsAgainAsync(await mySql.GetAsync());

    [Fact]
    public async Task A_missing_schema_is_a_retryable_backup_failure()
    {
        await using var session = await DumpFixture.OpenAsync(await mariaDb.GetAsync());

        var gone = await Assert.ThrowsAsync<DrException>(() =>
            new SchemaReader(session).ReadAsync("gone", Cancellation)
        );

        Assert.Equal(ErrorCode.Failed, gone.Code);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(7, false)]
    [InlineData(1, true, Traits = [Tier.Name, Tier.Slow])]
    public async Task Every_row_is_in_exactly_one_range_however_a_table_is_split(int rows, bool isMySql)
    {
        SqlServer server = isMySql ? await mySql.GetAsync() : await mariaDb.GetAsync();
        var schema = await server.CreateSchemaAsync("", Cancellation);
        await Dataset.EdgeCaseTables.LoadAsync(server, schema, Cancellation);
        await using var session = await DumpFixture.OpenAsync(server);
        var model = await new SchemaReader(session).ReadAsync(schema, Cancellation);
        var kinds = new HashSet<KeyType>();
        var most = 0;
        foreach (var table in model.Tables.Where(table => table.Key is not null))
        {
            var ranges = await CutAsync(session, schema, table, rows);
            most = Math.Max(most, ranges.Count);
            kinds.UnionWith(ranges.Count > 1 ? table.Key!.Columns.Select(column => column.Type) : []);
        }

        Assert.InRange(most, 100 / rows, 1001);
        Assert.True(rows > 1 || kinds.SetEquals(Enum.GetValues<KeyType>()), string.Join(' ', kinds));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true, Traits = [Tier.Name, Tier.Slow])]
    public async Task Two_rows_are_split_into_two_ranges_however_far_apart_their_keys_are(bool isMySql)
    {
        SqlServer server = isMySql ? await mySql.GetAsync() : await mariaDb.GetAsync();
        const string rows = "CREATE TABLE t (id BIGINT PRIMARY KEY); INSERT INTO t VALUES (1), (1000000000000)";
        var (session, schema, table) = await TableAsync(server, rows);
        await using var _ = session;

        // why: probing every key between them would take years. Also, for a forced index MySQL 9 estimates one row in every range, so no
        // table would be split
        var ranges = await CutAsync(session, schema, table with { EstimatedRows = 2 }, 1)
            .WaitAsync(Waiting.WaitTimeout, Cancellation);

        Assert.Equal(2, ranges.Count);
    }

    [Theory]
    [InlineData(false, "IGNORED")]
    [InlineData(true, "INVISIBLE", Traits = [Tier.Name, Tier.Slow])]
    public async Task A_table_is_never_read_by_an_index_that_its_server_does_not_use(bool isMySql, string hidden)
    {
        SqlServer server = isMySql ? await mySql.GetAsync() : await mariaDb.GetAsync();
        var rows =
            $"CREATE TABLE t (a INT NOT NULL, b INT NOT NULL, UNIQUE KEY used (b), UNIQUE KEY hidden (a) {hidden}); "
            + "INSERT INTO t VALUES (1, 2), (2, 1)";
        var (session, schema, table) = await TableAsync(server, rows);
        await using var _ = session;

        Assert.Equal("used", table.Key!.Index);
        Assert.NotEmpty(await CutAsync(session, schema, table, 1));
    }

    [Fact]
    public async Task A_MariaDB_table_is_split_by_an_IP_address_key()
    {
        const string rows =
            "CREATE TABLE t (a INET4 NOT NULL, b INET6 NOT NULL, v INT, PRIMARY KEY (a, b)); "
            + "INSERT INTO t VALUES ('9.0.0.1', '::1', 1), ('10.0.0.1', 'fe80::1', 2), ('10.0.0.1', '::ffff:1.2.3.4', 3)";
        var (session, schema, table) = await TableAsync(await mariaDb.GetAsync(), rows);
        await using var _ = session;

        Assert.Equal(4, (await CutAsync(session, schema, table, 1)).Count);
    }

    [Fact]
    public async Task A_large_table_that_cannot_be_split_by_its_key_is_reported()
    {
        var server = await mariaDb.GetAsync();
        var schema = await server.CreateSchemaAsync("", Cancellation);
        const string tables =
            "CREATE TABLE a (id UUID PRIMARY KEY); CREATE TABLE b (id ENUM('b', 'a') PRIMARY KEY); "
            + "CREATE TABLE c (id FLOAT PRIMARY KEY); CREATE TABLE d (id INT PRIMARY KEY)";
        await server.ExecuteAsync(tables, schema, Cancellation);
        await using var session = await DumpFixture.OpenAsync(server);
        var model = await new SchemaReader(session).ReadAsync(schema, Cancellation);

        var reported = ModelFindings.Of(model, chunkSize: 1).Where(finding => finding.Code == "mysql.no-key");

        string[] uncut = [$"`{schema}`.`a`", $"`{schema}`.`b`", $"`{schema}`.`c`"];
        Assert.Equal(uncut, reported.Select(finding => finding.Subject));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true, Traits = [Tier.Name, Tier.Slow])]
    public async Task Column_definitions_that_the_server_cannot_describe_exactly_are_reported(bool isMySql)
    {
        SqlServer server = isMySql ? await mySql.GetAsync() : await mariaDb.GetAsync();
        var schema = await server.CreateSchemaAsync("CHARACTER SET utf8mb4", Cancellation);
        const string row = "INSERT INTO t (id, mood) VALUES (1, 1)";
        const string table =
            "CREATE TABLE t (id INT PRIMARY KEY COMMENT 'why?', plain VARCHAR(9) DEFAULT 'é€', face VARCHAR(9) DEFAULT '😀', "
            + "octets VARBINARY(9) DEFAULT 0x80FF, mood ENUM('😀', 'x'))";
        await server.ExecuteAsync($"{table}; {row}", schema, Cancellation);
        await using var session = await DumpFixture.OpenAsync(server);
        var model = await new SchemaReader(session).ReadAsync(schema, Cancellation);
        var described = model.Tables.Single().Definition;
        var again = await server.CreateSchemaAsync("CHARACTER SET utf8mb4", Cancellation);
        await server.ExecuteAsync($"{described.Sql}; {row}", again, Cancellation);

        // why: the affected columns depend on the server; newer MySQL versions write defaults as numbers
        var lost = new List<string>();
        foreach (var column in new[] { "plain", "face", "octets", "mood" })
        {
            var value = $"SELECT HEX({column}) FROM t";
            if (
                await server.ScalarAsync(value, schema, Cancellation)
                != await server.ScalarAsync(value, again, Cancellation)
            )
            {
                lost.Add(column);
            }
        }

        Assert.Equal(lost, described.Doubtful);
        var reported = ModelFindings
            .Of(model, long.MaxValue)
            .Count(finding => finding.Code == "mysql.definition-doubtful");
        Assert.Equal(lost.Count > 0 ? 1 : 0, reported);
    }

    [Fact, Slow]
    public async Task Digests_are_the_same_on_both_flavours()
    {
        SqlServer maria = await mariaDb.GetAsync();
        SqlServer my = await mySql.GetAsync();
        const string schema = "crossing";
        const string signed = "fractions";
        foreach (var server in new[] { maria, my })
        {
            await server.ExecuteAsync($"CREATE DATABASE {schema} COLLATE utf8mb4_general_ci", null, Cancellation);
            await Dataset.EdgeCaseTables.LoadAsync(server, schema, Cancellation);
        }

        var dump = await _fixture.DumpAsync(my, new MySqlCaptureOptions { Schemas = [schema] });
        var emptied = dump.Schema.Tables.Select(table =>
            $"DELETE FROM `{table.Name.Replace("`", "``", StringComparison.Ordinal)}`"
        );
        await maria.ExecuteAsync($"SET foreign_key_checks = 0; {string.Join(";", emptied)}", schema, Cancellation);
        foreach (var file in dump.Files.Where(file => file.Contains("10-data", StringComparison.Ordinal)))
        {
            await maria.LoadAsync(file, null, Cancellation);
        }

        var moved = await DumpFixture.DigestsAsync(maria, schema);
        Assert.NotEqual(dump.Digests[signed], moved[signed]);
        // MariaDB cannot store a negative zero. That is the only difference between the two.
        await my.ExecuteAsync($"UPDATE {signed} SET f = 0, ff = 0, d = 0, dd = 0 WHERE id = 8", schema, Cancellation);
        Assert.Equal(Lines(await DumpFixture.DigestsAsync(my, schema)), Lines(moved));
    }

    public void Dispose() => _fixture.Dispose();

    private static async Task<(MySqlSession Session, string Schema, TableModel Table)> TableAsync(
        SqlServer server,
        string rows
    )
    {
        var schema = await server.CreateSchemaAsync("", Cancellation);
        await server.ExecuteAsync(rows, schema, Cancellation);
        var session = await DumpFixture.OpenAsync(server);
        var model = await new SchemaReader(session).ReadAsync(schema, Cancellation);
        return (session, schema, Assert.Single(model.Tables));
    }

    /// <summary>The ranges of a table. Asserts that every row is in one of them.</summary>
    private static async Task<IReadOnlyList<KeyRange>> CutAsync(
        MySqlSession session,
        string schema,
        TableModel table,
        int rows
    )
    {
        var ranges = await new ChunkCutter(session, schema).CutAsync(table, rows, Cancellation);
        var parts = new List<TableDigest>();
        foreach (var range in ranges)
        {
            var query = new RowQuery(schema, table.Name, table.Columns, range.Where, table.Key);
            parts.Add(await TableDigests.ComputeAsync(session, query, Cancellation));
        }

        var whole = await TableDigests.ComputeAsync(
            session,
            new RowQuery(schema, table.Name, table.Columns),
            Cancellation
        );
        Assert.Equal(whole, TableDigest.Total(parts));
        return ranges;
    }

    private static IEnumerable<string> Lines(IReadOnlyDictionary<string, TableDigest> digests) =>
        digests.Select(table => $"{table.Key} {table.Value}").Order(StringComparer.Ordinal);

    private async Task LoadsAgainAsync(SqlServer server)
    {
        var schema = await server.CreateSchemaAsync("CHARACTER SET utf8mb3 COLLATE utf8mb3_general_ci", Cancellation);
        await Dataset.EdgeCasesOf(server).LoadAsync(server, schema, Cancellation);
        var before = await DumpFixture.DigestsAsync(server, schema);
        var made = await DefinitionsAsync(server, schema);
        var dump = await _fixture.DumpAsync(
            server,
            new MySqlCaptureOptions { Schemas = [schema], ChunkSize = 1 << 20 }
        );
        await server.ExecuteAsync($"DROP DATABASE {schema}", null, Cancellation);

        foreach (var file in dump.Files)
        {
            Assert.True(Utf8.IsValid(await File.ReadAllBytesAsync(file, Cancellation)), file);
            await server.LoadAsync(file, null, Cancellation);
        }

        Assert.Equal(Lines(before), Lines(dump.Digests));
        Assert.Equal(Lines(before), Lines(await DumpFixture.DigestsAsync(server, schema)));
        Assert.Equal(made, await DefinitionsAsync(server, schema));
        Assert.Equal(dump.Facts.Rows, before.Values.Sum(digest => digest.Rows));
    }

    /// <summary>All definitions in the schema as Dr reads them, except broken views, which cannot be recreated.</summary>
    private static async Task<IReadOnlyList<string>> DefinitionsAsync(SqlServer server, string schema)
    {
        await using var session = await DumpFixture.OpenAsync(server);
        var model = await new SchemaReader(session).ReadAsync(schema, Cancellation);
        return
        [
            $"{model.CharacterSet} {model.Collation}",
            // MySQL prints a character set that the collation implies only if it was specified when the table was created.
            .. model.Tables.Select(table => CharacterSet().Replace(table.Definition.Sql, "")),
            .. model
                .Objects.Where(item => item.Broken is null)
                .Select(item =>
                    $"{item.Kind} {item.Name} {item.Definer} {item.SqlMode} {item.CharacterSet} {item.Collation} {item.SchemaCollation} {item.TimeZone} {item.Sql}"
                ),
        ];
    }

    [System.Text.RegularExpressions.GeneratedRegex(@"CHARACTER SET \w+ (?=COLLATE)")]
    private static partial System.Text.RegularExpressions.Regex CharacterSet();
}
