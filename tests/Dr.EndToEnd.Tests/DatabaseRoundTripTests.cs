using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Datasets;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>A schema full of edge cases is restored unchanged on every server, as checked by the server itself.</summary>
[Collection(Lanes.Databases)]
public sealed class DatabaseRoundTripTests(SharedMariaDb mariaDb, SharedMySql mySql)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Everything_that_MariaDB_can_store_is_restored_unchanged()
    {
        await using var target = await MariaDbServer.StartAsync(Dataset.Roomy, Cancellation);
        await HurtAndRestoreAsync(await mariaDb.GetAsync(), target);
    }

    [Fact, Slow]
    public async Task Everything_that_MySQL_can_store_is_restored_unchanged()
    {
        await using var target = await MySqlServer.StartAsync(Dataset.Roomy, Cancellation);
        await HurtAndRestoreAsync(await mySql.GetAsync(), target);
    }

    [Fact, Slow]
    public async Task Rancher_s_database_moves_from_MariaDB_to_MySQL_and_back()
    {
        SqlServer maria = await mariaDb.GetAsync();
        SqlServer my = await mySql.GetAsync();
        var (origin, there, back) = (await EmptyAsync(maria), Unused(my), Unused(maria));
        await Dataset.FilledCattle.LoadAsync(maria, origin, Cancellation);
        await using (var away = DatabaseStage.Create(maria, origin))
        {
            await away.RoundTripAsync(my, there, Cancellation);
        }

        await using (var home = DatabaseStage.Create(my, there))
        {
            await home.RoundTripAsync(maria, back, Cancellation);
        }

        Assert.Equal(await SumsAsync(maria, origin), await SumsAsync(maria, back));
    }

    [Fact, Slow]
    public async Task A_target_of_another_charset_mode_and_packet_size_gets_the_same_schema()
    {
        var source = await mariaDb.GetAsync();
        var schema = await EmptyAsync(source);
        await Dataset.FilledCattle.LoadAsync(source, schema, Cancellation);
        await using var stage = DatabaseStage.Create(source, schema);
        (await stage.Stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        var variables = new Dictionary<string, string>
        {
            ["character-set-server"] = "latin1",
            ["sql_mode"] = "STRICT_ALL_TABLES,NO_ZERO_DATE,NO_ZERO_IN_DATE,ANSI_QUOTES,NO_BACKSLASH_ESCAPES",
            ["max_allowed_packet"] = "4M",
            ["default-time-zone"] = "+05:30",
            ["binlog_format"] = "STATEMENT",
        };
        await using var target = await MariaDbServer.StartAsync(
            new SqlServerOptions { Variables = variables },
            Cancellation
        );
        stage.Aim(target);
        (await stage.Stage.RunOf().RunAsync(Cancellation)).AssertExitCode(0);
        Assert.Equal(await SumsAsync(source, schema), await SumsAsync(target, schema));
    }

    [Fact, Slow]
    public async Task A_row_above_the_packet_limit_of_the_target_is_refused_before_anything_is_written()
    {
        var source = await mariaDb.GetAsync();
        var schema = await EmptyAsync(source);
        await source.ExecuteAsync(
            "CREATE TABLE wide (id INT PRIMARY KEY, b LONGBLOB); INSERT INTO wide VALUES (1, REPEAT(X'00FF', 3000000))",
            schema,
            Cancellation
        );
        await using var stage = DatabaseStage.Create(source, schema);
        (await stage.Stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        var variables = new Dictionary<string, string> { ["max_allowed_packet"] = "4M" };
        await using var target = await MariaDbServer.StartAsync(
            new SqlServerOptions { Variables = variables },
            Cancellation
        );
        stage.Aim(target);
        var refused = (await stage.Stage.RunOf().RunAsync(Cancellation)).AssertError(1, "max_allowed_packet");
        Assert.True(await CountAsync(target, schema) == "0", refused.Error);
    }

    /// <summary>SQL cannot create a BIT inside a JSON document, so it is restored as a string. That difference must be reported.</summary>
    [Fact, Slow]
    public async Task A_JSON_value_that_cannot_be_restored_exactly_is_reported()
    {
        var server = await mySql.GetAsync();
        var schema = await EmptyAsync(server);
        await server.RowsAsync("CREATE TABLE documents (id INT NOT NULL PRIMARY KEY, doc JSON)", schema, Cancellation);
        const string row = "INSERT INTO documents SELECT 1, JSON_OBJECT('bits', bits) FROM flags";
        await server.RowsAsync("CREATE TABLE flags (bits BIT(3))", schema, Cancellation);
        await server.RowsAsync("INSERT INTO flags VALUES (b'101')", schema, Cancellation);
        await server.RowsAsync(row, schema, Cancellation);
        await using var stage = DatabaseStage.Create(server, schema);
        var backup = (await stage.Stage.BackUpAsync(Cancellation)).AssertExitCode(3).Json;
        var reported = Assert.Single(
            backup["findings"]!.AsArray(),
            finding => (string?)finding!["code"] == "mysql.json-types"
        );
        Assert.Equal($"`{schema}`.`documents`", (string?)reported!["subject"]);
        Assert.StartsWith("1 documents in `doc`", (string?)reported["message"], StringComparison.Ordinal);
        var restored = Unused(server);
        stage.Aim(server, restored);

        var report = (await stage.Stage.RunOf().RunAsync(Cancellation)).AssertExitCode(4).Json;

        var finding = Assert.Single(
            report["findings"]!.AsArray(),
            finding => (string?)finding!["code"] == "mysql.rows-differ"
        );
        Assert.Equal($"{restored}.documents", (string?)finding!["subject"]);
        Assert.Contains("1 in `doc`", (string?)finding["message"], StringComparison.Ordinal);
        Assert.True((bool)report["damaged"]!);
    }

    private static async Task HurtAndRestoreAsync(SqlServer source, SqlServer target)
    {
        var schema = await EmptyAsync(source);
        await Dataset.EdgeCasesOf(source).LoadAsync(source, schema, Cancellation);
        var before = await SchemaFingerprint.OfAsync(source, schema, Cancellation);
        await using var stage = DatabaseStage.Create(source, schema);

        var backup = (await stage.Stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        stage.Aim(target);
        (await stage.Stage.RunOf().RunAsync(Cancellation)).AssertExitCode(0);

        Assert.Contains("a_on_lost", backup.Output, StringComparison.Ordinal);
        SchemaFingerprint.Same(before, await SchemaFingerprint.OfAsync(target, schema, Cancellation));
        SchemaFingerprint.Same(before, await SchemaFingerprint.OfAsync(source, schema, Cancellation));
    }

    private static Task<string> EmptyAsync(SqlServer server) =>
        server.CreateSchemaAsync("CHARACTER SET utf8mb3 COLLATE utf8mb3_general_ci", Cancellation);

    private static string Unused(SqlServer server) => server.UnusedSchema();

    private static async Task<string?> CountAsync(SqlServer server, string schema) =>
        await server.ScalarAsync(
            $"SELECT COUNT(*) FROM information_schema.tables WHERE table_schema = '{schema}'",
            null,
            Cancellation
        );

    /// <summary>The server's own checksum of every table.</summary>
    private static async Task<IReadOnlyList<string>> SumsAsync(SqlServer server, string schema)
    {
        var tables = await server.RowsAsync(
            $"SELECT table_name FROM information_schema.tables WHERE table_schema = '{schema}' ORDER BY 1",
            null,
            Cancellation
        );
        var list = string.Join(", ", tables.Select(table => $"`{table[0]}`"));
        return
        [
            .. (await server.RowsAsync($"CHECKSUM TABLE {list} EXTENDED", schema, Cancellation)).Select(row =>
                $"{row[0]!.Split('.')[1]}: {row[1]}"
            ),
        ];
    }
}
