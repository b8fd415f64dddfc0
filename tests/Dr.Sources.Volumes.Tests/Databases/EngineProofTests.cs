using Dr.Testing;
using Dr.Testing.Servers;
using static Dr.Sources.Volumes.Tests.Databases.Applications;

namespace Dr.Sources.Volumes.Tests.Databases;

/// <summary>
/// Each engine passes a consistent copy of a busy database, and fails a torn one. The torn copy is made on the claim <c>torn</c>, where
/// nothing changes during the backup, so that only the engine can tell.
/// </summary>
[Slow]
public sealed class EngineProofTests(SharedApiServer servers) : IAsyncLifetime
{
    private VolumeFixture _lab = null!;

    public async ValueTask InitializeAsync()
    {
        _lab = await VolumeFixture.StartAsync(servers);
        await _lab.AddAsync("data");
        await _lab.AddAsync("torn");
    }

    [Fact]
    public Task The_PostgreSQL_of_the_distribution_passes_a_consistent_copy_and_fails_a_torn_one() =>
        CompareAsync("15", []);

    [Theory]
    [InlineData("12")]
    [InlineData("18")]
    public Task Another_PostgreSQL_passes_a_consistent_copy_and_fails_a_torn_one(string version) =>
        CompareAsync(version, OtherPostgres(_lab, version));

    [Fact]
    public async Task MariaDB_passes_a_consistent_copy_and_fails_a_torn_one()
    {
        await using var server = await StartMariaDbAsync(_lab);
        await CompareAsync(server, MariaDbClient, "MariaDB", "10.11.", tables: 5);
    }

    [Fact]
    public async Task MySQL_passes_a_consistent_copy_and_fails_a_torn_one()
    {
        await using var server = await StartMySqlAsync(_lab);
        await CompareAsync(server, MySqlClient, "MySQL", "8.4.2", tables: 4);
    }

    [Fact]
    public async Task SQLite_passes_a_consistent_copy_and_fails_a_torn_one()
    {
        await using var app = await StartIdleAsync(_lab);
        await LoadSqliteAsync(app, "app.db");
        await TearAsync(
            "app.db",
            "app.db",
            () =>
                app.UntilAsync(
                    """python3 -c "$APP" check /srv/data/app.db; python3 -c 'import sqlite3; assert sqlite3.connect("/srv/data/app.db").execute("SELECT count(*) FROM account WHERE balance <> 0").fetchone()[0] > 2000'"""
                )
        );
        await _lab.BackUpAsync();

        var proof = await _lab.ProveAsync(3);

        proof.AssertDatabases("data:/app.db compared", "torn:/app.db failed");
        Assert.Equal(1, (int)proof.DatabaseRows().First()["database"]!["tables"]!);
    }

    [Fact]
    public async Task A_database_that_changed_during_a_plain_copy_never_passes()
    {
        await using var server = await StartPostgresAsync(_lab, ["data"]);
        await LoadPostgresAsync(server);
        await server.RunAsync($"{Psql} \"ALTER ROLE owner PASSWORD 'unknown to Dr'\"");
        await StartRestlessAsync(server, "pg/restless");
        await _lab.RunAsync(3, "dr-service backup production");

        var proof = await _lab.ProveAsync(3);

        Assert.Matches("^(failed|abnormal)$", $"{proof.DatabaseRows().Single()["state"]}");
        Assert.StartsWith(
            $"PROVEN ONLY IN PART: {_lab.Space}/data:/pg ",
            $"{proof.Json["headline"]}",
            StringComparison.Ordinal
        );
    }

    public ValueTask DisposeAsync()
    {
        _lab.Dispose();
        return ValueTask.CompletedTask;
    }

    private async Task CompareAsync(string version, string[] options)
    {
        await using var server = await StartPostgresAsync(_lab, ["data"], "", options);
        await LoadPostgresAsync(server);
        var index = await server.RunAsync(
            $"{Psql} CHECKPOINT -q -c \"SELECT pg_relation_filepath('pgbench_accounts_pkey')\""
        );

        // Its index is read before rows are added, and its table afterwards. Such a server starts without an error.
        await _lab.ShellAsync($"cp -p data/pg/{index} early");
        await server.RunAsync(
            $"{Psql} 'INSERT INTO pgbench_accounts SELECT n, 1, 0 FROM generate_series(400001, 400100) n' -c CHECKPOINT"
        );
        await server.DockerAsync("pause");
        await _lab.ShellAsync($"cp -a data/pg torn/; cp -p early torn/pg/{index}");
        await server.DockerAsync("unpause");
        await _lab.BackUpAsync();

        var proof = await _lab.ProveAsync(3);

        proof.AssertDatabases("data:/pg compared", "torn:/pg failed");
        var facts = proof.DatabaseRows().First()["database"]!;
        Assert.Equal($"PostgreSQL {version} 4", $"{facts["engine"]} {facts["version"]} {facts["tables"]}");
        Assert.InRange((long)facts["bytes"]!, 50 << 20, 500 << 20);
        Assert.Contains("pgbench_accounts_pkey", proof.FindingAbout("torn:/pg"), StringComparison.Ordinal);
        Assert.Equal("", await _lab.ShellAsync("grep -rl pgbench store || true"));
    }

    private async Task CompareAsync(Workload server, string client, string engine, string version, int tables)
    {
        await server.RunAsync(
            $"""
            {client} --default-character-set=utf8mb4 --binary-mode <<'SQL'
            USE shop; CREATE TABLE `odd ``';\! ü` (`a,b` VARCHAR(9), f FLOAT, t TEXT, KEY `k``` (`a,b`, f), KEY (t(3)), FULLTEXT (t)) SELECT 'ä' AS `a,b`, 0.1 AS f;
            CREATE TABLE Account (id INT UNIQUE); CREATE TABLE derived (x INT, y INT AS (x + 1), KEY (y)); CREATE VIEW broken AS SELECT x FROM derived;
            ALTER TABLE derived ADD z INT, ADD KEY (z); RENAME TABLE derived TO renamed
            SQL
            """
        );
        await server.RunAsync($"{client} -e 'FLUSH TABLES shop.account FOR EXPORT'");
        await TearAsync(
            "db",
            "db/shop/account.ibd",
            async () =>
            {
                await server.RunAsync($"{client} -e 'UPDATE shop.account SET balance = balance + id'");

                // Otherwise the redo log would still have the change, and would repair the copy.
                await server.DockerAsync("stop --time=120");
            }
        );
        await server.DockerAsync("start");
        await StartTransfersAsync(server, client);
        await _lab.BackUpAsync();

        var proof = await _lab.ProveAsync(3);

        proof.AssertDatabases("data:/db compared", "torn:/db failed");
        var facts = proof.DatabaseRows().First()["database"]!;
        Assert.Equal($"{engine} {tables}", $"{facts["engine"]} {facts["tables"]}");
        Assert.All(
            proof.DatabaseRows(),
            row => Assert.StartsWith(version, $"{row["database"]!["version"]}", StringComparison.Ordinal)
        );
    }

    /// <summary>Copies a database to <c>torn</c>, but the first half of one file before a change.</summary>
    private async Task TearAsync(string database, string file, Func<Task> change)
    {
        await _lab.ShellAsync($"head -c $(($(stat -c %s data/{file}) / 32768 * 16384)) data/{file} >early");
        await change();
        await _lab.ShellAsync($"cp -a data/{database} torn/; dd if=early of=torn/{file} conv=notrunc status=none");
    }
}
