using Dr.Findings;
using Dr.Sources.MySql.Planning;
using Dr.Testing;
using Dr.Testing.Datasets;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests.Recovery;

/// <summary>A capture from one real server, restored onto another.</summary>
[Collection(nameof(DatabaseCollection))]
public sealed class DatabaseRestoreTests(SharedMariaDb mariaDb, SharedMySql mySql) : IDisposable
{
    private readonly DatabaseFixture _fixture = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task All_edge_cases_are_restored_with_equal_digests()
    {
        await using var server = await MariaDbServer.StartAsync(Dataset.Roomy, Cancellation);
        var schema = await server.CreateSchemaAsync("CHARACTER SET utf8mb3", Cancellation);
        await Dataset.EdgeCasesOf(server).LoadAsync(server, schema, Cancellation);
        var source = await _fixture.CaptureAsync(server, 1 << 20, schema);

        var report = await _fixture.RunAsync(server, schema, "restored", source, Cancellation);

        Assert.All(report.Findings, finding => Assert.NotEqual(Severity.Critical, finding.Severity));
        var seen = report.MySql!;
        Assert.Equal(seen.Tables, seen.Equal);
        Assert.Equal(seen.Tables, seen.Sound);
    }

    [Fact]
    public async Task A_Rancher_database_is_restored_and_needs_no_further_steps()
    {
        var server = await mariaDb.GetAsync();
        var schema = await server.CreateSchemaAsync("CHARACTER SET utf8mb3", Cancellation);
        await Dataset.FilledCattle.LoadAsync(server, schema, Cancellation);
        var source = await _fixture.CaptureAsync(server, 1 << 20, schema);

        var report = await _fixture.RunAsync(server, schema, "cattle", source, Cancellation);

        Assert.False(report.Degraded, string.Join("\n", report.Findings));
        var seen = report.MySql!;
        Assert.Equal((seen.Tables, 0L, seen.Tables), (seen.Equal, seen.Orphans, seen.Sound));
    }

    /// <summary>MySQL locks the tables at both ends of a foreign key, so creating many at once causes deadlocks.</summary>
    [Fact, Slow]
    public async Task Foreign_keys_between_every_pair_of_tables_are_all_created()
    {
        const int tables = 12;
        var server = await mySql.GetAsync();
        var schema = await server.CreateSchemaAsync("CHARACTER SET utf8mb4", Cancellation);
        var all = Enumerable.Range(0, tables).ToList();
        var columns = string.Join(", ", all.Select(other => $"c{other} INT, KEY (c{other})"));
        var made = all.Select(table => $"CREATE TABLE t{table} (id INT PRIMARY KEY, {columns})");
        var tied = all.Select(table =>
            $"ALTER TABLE t{table} "
            + string.Join(", ", all.Select(other => $"ADD FOREIGN KEY (c{other}) REFERENCES t{other} (id)"))
        );
        await server.ExecuteAsync(string.Join(";\n", [.. made, .. tied]), schema, Cancellation);
        var source = await _fixture.CaptureAsync(server, 1 << 20, schema);

        var report = await _fixture.RunAsync(
            _fixture.Inventory(server, $"schemas: {{{schema}: tied}}\nconnections: 8"),
            source,
            Cancellation
        );

        Assert.False(report.Damaged, string.Join("\n", report.Findings));
        var keys = "SELECT COUNT(*) FROM information_schema.referential_constraints WHERE constraint_schema = 'tied'";
        Assert.Equal($"{tables * tables}", await server.ScalarAsync(keys, null, Cancellation));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true, Traits = [Tier.Name, Tier.Slow])]
    public async Task Auto_increment_values_are_kept_and_a_MERGE_table_duplicates_no_rows(bool isMySql)
    {
        SqlServer server = isMySql ? await mySql.GetAsync() : await mariaDb.GetAsync();
        var (schema, back) = (await server.CreateSchemaAsync("", Cancellation), server.UnusedSchema());
        await server.ExecuteAsync(
            "CREATE TABLE one (id INT AUTO_INCREMENT PRIMARY KEY) ENGINE=MyISAM AUTO_INCREMENT=50; "
                + "CREATE TABLE two LIKE one; INSERT INTO one VALUES (1); INSERT INTO two VALUES (2); "
                + "CREATE TABLE all_ (id INT AUTO_INCREMENT, KEY (id)) ENGINE=MERGE UNION=(one, two) INSERT_METHOD=LAST",
            schema,
            Cancellation
        );
        var source = await _fixture.CaptureAsync(server, 1 << 20, schema);

        var report = await _fixture.RunAsync(server, schema, back, source, Cancellation);

        Assert.False(report.Damaged, string.Join("\n", report.Findings));
        Assert.Equal((3, 3), (report.MySql!.Tables, report.MySql!.Equal));
        await server.ExecuteAsync("INSERT INTO one VALUES ()", back, Cancellation);
        Assert.Equal(
            "1,2,50",
            await server.ScalarAsync("SELECT GROUP_CONCAT(id ORDER BY id) FROM all_", back, Cancellation)
        );
    }

    [Fact]
    public async Task A_sequence_continues_from_its_captured_position_including_near_its_start_and_at_its_end()
    {
        var server = await mariaDb.GetAsync();
        var (schema, back) = (await server.CreateSchemaAsync("", Cancellation), server.UnusedSchema());
        await server.ExecuteAsync(
            "CREATE TABLE t (id INT PRIMARY KEY);"
                + "CREATE SEQUENCE anew START WITH 100 MAXVALUE 101 CACHE 20 CYCLE; DO NEXTVAL(anew), NEXTVAL(anew), NEXTVAL(anew);"
                + "CREATE SEQUENCE lowered START WITH 100; ALTER SEQUENCE lowered RESTART 10;"
                + "CREATE SEQUENCE used_up MAXVALUE 2 NOCACHE; DO NEXTVAL(used_up), NEXTVAL(used_up)",
            schema,
            Cancellation
        );
        var source = await _fixture.CaptureAsync(server, 1 << 20, schema);

        await _fixture.RunAsync(server, schema, back, source, Cancellation);

        foreach (var (sequence, next) in new[] { ("anew", "21"), ("lowered", "10"), ("used_up", "3") })
        {
            var row = $"SELECT * FROM {sequence}";
            var stood = Assert.Single(await server.RowsAsync(row, schema, Cancellation));
            Assert.Equal(next, stood[0]);
            Assert.Equal(stood, Assert.Single(await server.RowsAsync(row, back, Cancellation)));
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true, Traits = [Tier.Name, Tier.Slow])]
    public async Task Text_in_every_character_set_is_restored_byte_for_byte(bool isMySql)
    {
        SqlServer server = isMySql ? await mySql.GetAsync() : await mariaDb.GetAsync();
        var (schema, back) = (await server.CreateSchemaAsync("", Cancellation), server.UnusedSchema());
        const string known = "SELECT CHARACTER_SET_NAME FROM information_schema.CHARACTER_SETS";
        var sets = (await server.RowsAsync(known, null, Cancellation)).Select(row => row[0]).ToList();
        var bytes = Convert.ToHexString([.. Enumerable.Range(0, 256).Select(value => (byte)value)]);
        // why IGNORE: a character that the set lacks is replaced, or truncates the text
        var made = sets.Select(set =>
            $"CREATE TABLE of_{set} (id INT PRIMARY KEY, v VARCHAR(300)) CHARACTER SET {set}; "
            + $"INSERT IGNORE INTO of_{set} VALUES (1, X'{bytes}'), (2, 'aéßЖ€日本😀')"
        );
        await server.ExecuteAsync(string.Join(";\n", made), schema, Cancellation);
        var source = await _fixture.CaptureAsync(server, 1 << 20, schema);

        var report = await _fixture.RunAsync(server, schema, back, source, Cancellation);

        Assert.False(report.Damaged, string.Join("\n", report.Findings));
        Assert.Equal((sets.Count, sets.Count), (report.MySql!.Tables, report.MySql!.Equal));
        var sums = $"CHECKSUM TABLE {string.Join(", ", sets.Select(set => $"of_{set}"))} EXTENDED";
        Assert.Equal(
            (await server.RowsAsync(sums, schema, Cancellation)).Select(row => row[1]),
            (await server.RowsAsync(sums, back, Cancellation)).Select(row => row[1])
        );
    }

    public void Dispose() => _fixture.Dispose();
}
