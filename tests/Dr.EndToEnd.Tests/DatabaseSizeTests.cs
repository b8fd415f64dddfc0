using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>Many tables and large tables.</summary>
[Collection(Lanes.Databases)]
[Slow]
public sealed class DatabaseSizeTests(SharedMariaDb mariaDb, SharedMySql mySql, SharedRadosGateway gateways)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false, 3_000)]
    // why fewer: MySQL is slow to create a table, and definitions are queried a hundred at a time
    [InlineData(true, 1_000)]
    public async Task Thousands_of_tables_are_stored_in_few_objects_and_restored(bool isMySql, int tables)
    {
        SqlServer server = isMySql ? await mySql.GetAsync() : await mariaDb.GetAsync();
        var (schema, restored) = (
            await server.CreateSchemaAsync(cancellationToken: Cancellation),
            server.UnusedSchema()
        );
        // why: for each table, a server spends far longer waiting than working
        await Parallel.ForEachAsync(
            Enumerable.Range(0, tables).Chunk(50),
            new ParallelOptions { MaxDegreeOfParallelism = 8, CancellationToken = Cancellation },
            async (some, stop) =>
            {
                var made = some.Select(number =>
                    $"CREATE TABLE t{number} (id INT PRIMARY KEY, v INT, KEY (v)); INSERT INTO t{number} VALUES ({number}, 1);"
                );
                await server.ExecuteAsync(string.Concat(made), schema, stop);
            }
        );

        await using var stage = DatabaseStage.Create(server, schema);
        await stage.RoundTripAsync(server, restored, Cancellation);

        Assert.Equal(
            $"{tables}",
            await server.ScalarAsync(
                $"SELECT COUNT(*) FROM information_schema.tables WHERE table_schema = '{restored}'",
                null,
                Cancellation
            )
        );
        var sums = $"CHECKSUM TABLE t0, t{tables / 2}, t{tables - 1} EXTENDED";
        Assert.Equal(await SumsAsync(server, schema, sums), await SumsAsync(server, restored, sums));
        Assert.True(Directory.GetFiles(stage.Stage.Store, "*.age", SearchOption.AllDirectories).Length < 100);
    }

    // why: 150 MiB do not fit into the heap
    [Theory]
    [InlineData(false, 5_000_000, 30)]
    // why fewer: MySQL has no quick way to fill a table
    [InlineData(true, 500_000, 300)]
    public async Task Millions_of_rows_without_a_key_are_restored_with_little_memory(bool isMySql, int rows, int width)
    {
        SqlServer server = isMySql ? await mySql.GetAsync() : await mariaDb.GetAsync();
        var (schema, restored) = (
            await server.CreateSchemaAsync(cancellationToken: Cancellation),
            server.UnusedSchema()
        );
        var numbers = isMySql
            ? $"JSON_TABLE(CONCAT('[0', REPEAT(',0', {rows - 1}), ']'), '$[*]' COLUMNS (seq FOR ORDINALITY)) AS numbers"
            : $"seq_1_to_{rows}";
        // why: without a binary log and without checks, MariaDB fills an empty table a page at a time
        await server.ExecuteAsync(
            "SET SESSION sql_log_bin = 0, unique_checks = 0, foreign_key_checks = 0; "
                + $"CREATE TABLE keyless (a MEDIUMINT, b VARCHAR({width})) CHARACTER SET latin1; "
                + $"INSERT INTO keyless SELECT NULLIF(seq % 100000, 7), RPAD(seq % 77, {width}, 'v') FROM {numbers}",
            schema,
            Cancellation
        );
        await using var stage = DatabaseStage.Create(server, schema);
        stage.Stage.LimitHeap(140);

        (await stage.Stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        stage.Aim(server, restored);
        var restore = (await stage.Stage.RunOf().RunAsync(Cancellation)).AssertExitCode(0);

        Assert.Equal(rows, (int)restore.Json["mySql"]!["rows"]!);
        const string All = "CHECKSUM TABLE keyless EXTENDED";
        Assert.Equal(await SumsAsync(server, schema, All), await SumsAsync(server, restored, All));
        await server.ExecuteAsync($"DROP DATABASE {schema}; DROP DATABASE {restored}", null, Cancellation);
    }

    [Fact]
    public async Task A_dump_that_is_larger_than_the_heap_streams_into_a_bucket()
    {
        var server = await mariaDb.GetAsync();
        var schema = await server.CreateSchemaAsync(cancellationToken: Cancellation);
        // why: barely compressible text keeps the upload parts of every connection in flight
        await server.ExecuteAsync(
            "SET SESSION sql_log_bin = 0, unique_checks = 0; "
                + "CREATE TABLE wide (id INT PRIMARY KEY, v VARCHAR(2000)) CHARACTER SET latin1; "
                + "INSERT INTO wide SELECT seq, CONCAT(SHA2(seq, 512), SHA2(-seq, 512), SHA2(seq / 7, 512), SHA2(seq / 11, 512)) FROM seq_1_to_600000; ANALYZE TABLE wide",
            schema,
            Cancellation
        );
        await using var stage = DatabaseStage.Create(server, schema);
        await stage.Stage.UseAsync(await gateways.GetAsync(), Cancellation);
        stage.Stage.LimitHeap(200);

        (await stage.Stage.BackUpAsync(Cancellation)).AssertExitCode(0);

        Assert.Single(await StoreProof.HoldsOnlyWholePointsAsync(stage.Stage, Cancellation));
        await server.ExecuteAsync($"DROP DATABASE {schema}", null, Cancellation);
    }

    [Fact]
    public async Task Rows_of_sixteen_MiB_are_restored()
    {
        var server = await mariaDb.GetAsync();
        var (schema, restored) = (
            await server.CreateSchemaAsync(cancellationToken: Cancellation),
            server.UnusedSchema()
        );
        await server.ExecuteAsync(
            "CREATE TABLE large (id INT PRIMARY KEY, v LONGBLOB); "
                + "INSERT INTO large SELECT seq, REPEAT(RANDOM_BYTES(1024), 16 * 1024) FROM seq_1_to_24; ANALYZE TABLE large",
            schema,
            Cancellation
        );
        await using var stage = DatabaseStage.Create(server, schema);

        await stage.RoundTripAsync(server, restored, Cancellation);

        const string All = "CHECKSUM TABLE large EXTENDED";
        Assert.Equal(await SumsAsync(server, schema, All), await SumsAsync(server, restored, All));
        await server.ExecuteAsync($"DROP DATABASE {schema}; DROP DATABASE {restored}", null, Cancellation);
    }

    private static async Task<IEnumerable<string?>> SumsAsync(SqlServer server, string schema, string question) =>
        (await server.RowsAsync(question, schema, Cancellation)).Select(row => row[1]);
}
