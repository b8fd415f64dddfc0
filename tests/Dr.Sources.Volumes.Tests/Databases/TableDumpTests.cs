using Dr.Testing;
using Dr.Testing.Servers;
using static Dr.Sources.Volumes.Tests.Databases.Applications;

namespace Dr.Sources.Volumes.Tests.Databases;

/// <summary>Random tables are dropped, and loaded from the output of <c>get --table</c>. The source's own programs compare them.</summary>
[Slow]
public sealed class TableDumpTests(SharedApiServer servers) : IAsyncLifetime
{
    private const int Tables = 4;
    private const string Load = "psql -Xq -v ON_ERROR_STOP=1 -1 -f /srv/data/input.sql";
    private const string Dump = "pg_dump | grep -vE '^.(un)?restrict ' | LC_ALL=C sort";

    private VolumeFixture _fixture = null!;

    public async ValueTask InitializeAsync()
    {
        _fixture = await VolumeFixture.StartAsync(servers);
        await _fixture.AddAsync("data");
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_table_of_PostgreSQL_returns_with_its_values_and_with_what_was_dropped_with_it(int seed)
    {
        var tables = Create(seed, RandomTable.OfPostgreSql);
        await using var server = await StartPostgresAsync(_fixture, ["data"], "--encoding=UTF8");
        Write(tables.Select((table, index) => table.Sql + DependentsOf(table, index)));
        await server.RunAsync(Load);
        var before = await server.RunAsync(Dump);
        await _fixture.BackUpAsync();

        foreach (var table in tables)
        {
            Write([$"DROP TABLE {table.Quoted} CASCADE"]);
            await server.RunAsync(Load);
            await GetAsync($"postgres.public.{table.Quoted}");
            await server.RunAsync(Load);
        }

        Assert.Equal(before, await server.RunAsync(Dump));
        await server.RunAsync($"createdb scratch && {Load} scratch");
    }

    [Fact]
    public async Task A_partition_loads_beside_its_parent_without_wider_rights_and_whatever_has_happened_to_its_keys()
    {
        await using var server = await StartPostgresAsync(_fixture, ["data"]);
        Write([
            """
            CREATE TABLE users AS SELECT 1 AS id; ALTER TABLE users ADD PRIMARY KEY (id);
            CREATE TABLE events (day int PRIMARY KEY, note text, author int REFERENCES users) PARTITION BY RANGE (day);
            CREATE TABLE early PARTITION OF events FOR VALUES FROM (0) TO (9); CREATE INDEX ON events (note);
            CREATE TABLE posts (id serial, author int REFERENCES users); CREATE VIEW drafts AS TABLE posts;
            INSERT INTO events VALUES (1, 'a', 1); INSERT INTO posts VALUES (1, 1);
            CREATE ROLE reader; GRANT INSERT ON posts TO reader;
            ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO reader; ALTER DEFAULT PRIVILEGES GRANT USAGE ON SEQUENCES TO PUBLIC;
            """,
        ]);
        await server.RunAsync(Load);
        var before = await server.RunAsync(Dump);
        await _fixture.BackUpAsync();

        foreach (var table in new[] { "early", "posts" })
        {
            await server.RunAsync($"{Psql} 'DROP TABLE {table} CASCADE'");
            await GetAsync(table);
            await server.RunAsync($"{Load} && createdb {table} && {Load} {table}");
        }

        Assert.Equal(before, await server.RunAsync(Dump));
        await server.RunAsync($"{Psql} 'DROP TABLE posts CASCADE; TRUNCATE events; DELETE FROM users'");
        Assert.Contains("so it is NOT VALID", await server.RunAsync($"{Load} 2>&1"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task PostgreSQL_names_what_the_output_lacks_and_has_the_time_zone_of_the_server()
    {
        await using var server = await StartPostgresAsync(_fixture, ["data"]);
        Write([
            """
            CREATE TABLE customers (id int PRIMARY KEY); CREATE TABLE orders (customer int REFERENCES customers);
            CREATE FUNCTION newest() RETURNS customers LANGUAGE sql AS 'TABLE customers';
                CREATE VIEW greeting AS TABLE customers UNION SELECT id FROM newest();
            CREATE TABLE days (day int PRIMARY KEY) PARTITION BY LIST (day); CREATE TABLE first PARTITION OF days DEFAULT;
            CREATE TABLE shifts (day int REFERENCES days);
            ALTER DATABASE postgres SET timezone = 'Asia/Tokyo';
            """,
        ]);
        await server.RunAsync(Load);
        await _fixture.BackUpAsync();
        await server.RunAsync($"{Psql} 'DROP TABLE customers CASCADE; INSERT INTO orders VALUES (7)'");

        Assert.Contains("shifts_day_fkey", await GetAsync("first", exitCode: 3), StringComparison.Ordinal);
        var errors = await GetAsync("customers", exitCode: 3);

        Assert.Contains("without function public.newest()", errors, StringComparison.Ordinal);
        Assert.Contains("so it is NOT VALID", await server.RunAsync($"{Load} 2>&1"), StringComparison.Ordinal);
        Assert.Equal(
            "Asia/Tokyo",
            await _fixture.ShellWithDrAsync($"dr-restore sql latest {_fixture.Space} -- -Atc 'SHOW timezone'")
        );
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_table_of_MariaDB_returns_with_its_values_and_its_definition(int seed)
    {
        const string Run = $"{MariaDbClient} --binary-mode --default-character-set=utf8mb4 shop </srv/data/input.sql";
        var tables = Create(seed, RandomTable.OfMariaDb);
        await using var server = await StartMariaDbAsync(_fixture);
        Write(["SET GLOBAL time_zone = '+09:00';", .. tables.Select(table => table.Sql)]);
        await server.RunAsync(Run);
        var before = await ReadAsync();
        await _fixture.BackUpAsync();

        foreach (var table in tables)
        {
            Write([$"DROP TABLE {table.Quoted}"]);
            await server.RunAsync(Run);
            await GetAsync($"shop.{table.Name}");
            await server.RunAsync(Run);
        }

        Assert.Equal(before, await ReadAsync());
        Assert.Equal(
            "+09:00",
            await _fixture.ShellWithDrAsync($"dr-restore sql latest {_fixture.Space} -- -Ne 'SELECT @@time_zone'")
        );

        // The checksum has all bits of a FLOAT.
        Task<string> ReadAsync()
        {
            Write(
                from table in tables
                let values = table.Columns.Select(column => $"HEX(CONCAT({column})), HEX(DEFAULT({column}))")
                select $"SHOW CREATE TABLE {table.Quoted}; CHECKSUM TABLE {table.Quoted}; SELECT {string.Join(", ", values)} FROM {table.Quoted};"
            );
            return server.RunAsync(Run);
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task A_table_of_SQLite_returns_with_its_values_its_rowids_and_its_counter(int seed)
    {
        const string Run = "sqlite3 -bail data/app.db <data/input.sql";
        var tables = Create(seed, RandomTable.OfSqlite);
        Write([
            .. tables.Select(
                (table, index) =>
                    $"""
                        {table.Sql}
                        ALTER TABLE {table.Quoted} ADD twice AS (2 * id);
                        CREATE INDEX i{index} ON {table.Quoted} ({table.Columns[0]}) -- the first
                        ;
                        CREATE TRIGGER r{index} AFTER INSERT ON {table.Quoted} BEGIN DELETE FROM {table.Quoted}; END;
                        """
            ),
        ]);
        await _fixture.ShellAsync(Run);
        var before = await ReadAsync();
        await _fixture.BackUpAsync();

        foreach (var table in tables)
        {
            Write([$"DROP TABLE {table.Quoted};"]);
            await _fixture.ShellAsync(Run);
            await GetAsync(table.Quoted);
            await _fixture.ShellAsync(Run);
        }

        Assert.Equal(before, await ReadAsync());

        Task<string> ReadAsync()
        {
            var withRowids = tables.Where(table => !table.Sql.Contains("WITHOUT ROWID", StringComparison.Ordinal));
            Write([
                ".sha3sum --schema %",
                .. withRowids.Select(table => $"SELECT group_concat(rowid) FROM {table.Quoted} NOT INDEXED;"),
            ]);
            return _fixture.ShellAsync($"{Run} | sort");
        }
    }

    [Fact]
    public async Task SQLite_names_a_line_end_that_its_shell_would_change()
    {
        await _fixture.ShellAsync(
            """sqlite3 data/app.db $'CREATE TABLE lines (a DEFAULT "x", -- "\r\n b DEFAULT "y"); CREATE TABLE texts (a DEFAULT "\r\n")'"""
        );
        await _fixture.BackUpAsync();

        await GetAsync("lines");
        Assert.Contains("CRLF", await GetAsync("texts", exitCode: 3), StringComparison.Ordinal);
    }

    public ValueTask DisposeAsync()
    {
        _fixture.Dispose();
        return ValueTask.CompletedTask;
    }

    private static List<RandomTable> Create(int seed, Func<Random, RandomTable> create)
    {
        var random = new Random(seed);
        return [.. Enumerable.Range(0, Tables).Select(_ => create(random))];
    }

    private static string DependentsOf(RandomTable table, int index) =>
        $"""
            CREATE TABLE "child{index} ä" (parent int REFERENCES {table.Quoted} ON DELETE CASCADE);
            INSERT INTO "child{index} ä" VALUES (3);
            CREATE VIEW "view{index} '" AS SELECT t.* FROM {table.Quoted} t JOIN "child{index} ä" ON parent = id;
            GRANT SELECT ON "view{index} '" TO PUBLIC;
            CREATE MATERIALIZED VIEW total{index} AS SELECT count(*) FROM "view{index} '";
            COMMENT ON CONSTRAINT "child{index} ä_parent_fkey" ON "child{index} ä" IS 'it''s 100 % ä';
            CREATE STATISTICS statistics{index} ON id, {table.Columns[0]} FROM {table.Quoted};
            CREATE ROLE "owner {index}"; ALTER STATISTICS statistics{index} OWNER TO "owner {index}";
            ALTER STATISTICS statistics{index} SET STATISTICS {index - 1};
            COMMENT ON STATISTICS statistics{index} IS 'it''s';
            """;

    private void Write(IEnumerable<string> statements) =>
        File.WriteAllLines(_fixture.PathOf("data/input.sql"), statements);

    /// <summary>The name and the output are in files, because they need not be text for a shell.</summary>
    /// <returns>The messages.</returns>
    private async Task<string> GetAsync(string table, int exitCode = 0)
    {
        _fixture.Programs.Write("name", table);
        var result = await _fixture.ShellWithDrAsync(
            $"""dr-restore get latest volumes:{_fixture.Space} --table "$(cat name)" 2>&1 >data/input.sql && echo exit 0 || echo exit $?"""
        );
        Assert.True(result.EndsWith($"exit {exitCode}", StringComparison.Ordinal), result);
        return result;
    }
}
