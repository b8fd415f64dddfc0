using Dr.Testing;
using Dr.Testing.Servers;
using static Dr.Sources.Volumes.Tests.Databases.Applications;

namespace Dr.Sources.Volumes.Tests.Databases;

/// <summary><c>get --table</c> and <c>sql</c>. The source's own server loads each dump.</summary>
[Slow]
public sealed class DatabaseCopyTests(SharedApiServer servers) : IAsyncLifetime
{
    private const string Tables = """
        CREATE DATABASE shop; CREATE DATABASE scratch;
        \c shop
        CREATE TABLE "Größe.*" (id int, name text) PARTITION BY LIST (id);
        CREATE TABLE part PARTITION OF "Größe.*" DEFAULT;
        INSERT INTO "Größe.*" VALUES (1, 'ä');
        CREATE UNLOGGED TABLE cache AS SELECT 1 AS id;
        CREATE SCHEMA other; CREATE TABLE other.part ();
        """;

    // Interrupts a line at the prompt, runs a query, and kills Dr.
    private const string Terminal = """
        import os, pty, sys
        pid, terminal = pty.fork()
        if pid == 0: os.execvp("dr-restore", ["dr-restore", "sql", "latest", sys.argv[1]])
        for wanted, answer in (b"shop=#", b"wrong"), (b"wrong", b"\3"), (b"shop=#", b"SELECT id + 4710 FROM part;\n"), (b"4711", b""):
            seen = b""
            while wanted not in seen: seen += os.read(terminal, 999); print(seen, file=sys.stderr)
            os.write(terminal, answer)
        os.kill(pid, 9)
        """;

    private VolumeFixture _fixture = null!;

    private string Get => $"dr-restore get latest volumes:{_fixture.Space} --table";

    public async ValueTask InitializeAsync()
    {
        _fixture = await VolumeFixture.StartAsync(servers);
        await _fixture.AddAsync("data");
    }

    [Fact]
    public async Task PostgreSQL_is_read_with_the_clients_of_its_image_and_no_copy_remains()
    {
        await using var server = await Workload.StartImageAsync(
            _fixture,
            "dr-test/postgres:17",
            ["data"],
            "initdb -N --locale=da_DK.UTF-8 --wal-segsize=1 /srv/data/pg; exec postgres -D /srv/data/pg -k /tmp -F",
            "--env=PGHOST=/tmp"
        );
        await server.UntilAsync("pg_isready");
        await server.RunAsync($"psql -v ON_ERROR_STOP=1 postgres <<'SQL'\n{Tables}\nSQL");
        await _fixture.BackUpAsync();

        await SaveAsync("Größe.*");

        Assert.EndsWith(
            "1|ä",
            await server.RunAsync("psql -At -v ON_ERROR_STOP=1 -f /srv/data/table.sql -c 'TABLE public.part' scratch"),
            StringComparison.Ordinal
        );
        Assert.Contains("shop.other.part", $"{await _fixture.RunAsync(2, $"{Get} part")}", StringComparison.Ordinal);
        await _fixture.RunAsync(3, $"{Get} shop.cache");
        Assert.Equal(
            "1,ä\nexit 1",
            await _fixture.ShellWithDrAsync(
                $"echo 'TABLE part; TABLE missing' | dr-restore sql latest -n {_fixture.Space} -- -t --csv || echo exit $?"
            )
        );
        Assert.Equal("", await _fixture.ShellAsync("find state -name PG_VERSION"));

        await _fixture.ShellWithDrAsync($"timeout 600 python3 -c '{Terminal}' {_fixture.Space}");
        await _fixture.ShellAsync(
            "timeout 120 sh -c 'while find state -name \"*.untrusted\" -prune | grep -q .; do sleep 1; done'"
        );
    }

    [Theory]
    [InlineData(MariaDbClient)]
    [InlineData(MySqlClient)]
    public async Task A_table_of_a_busy_MariaDB_or_MySQL_loads_and_never_replaces_one(string client)
    {
        await using var server = await (
            client == MySqlClient ? StartMySqlAsync(_fixture) : StartMariaDbAsync(_fixture)
        );
        await server.RunAsync($"{client} -e 'ALTER TABLE shop.account ADD price FLOAT DEFAULT 1234567'");
        await _fixture.BackUpAsync();

        await SaveAsync("account");

        Assert.Equal(
            "50000\t0\t1234567",
            await server.RunAsync(
                $"{client} -e 'CREATE DATABASE scratch' && ! {client} shop </srv/data/table.sql 2>/dev/null && {client} scratch </srv/data/table.sql && {client} -e 'SELECT count(*), sum(balance), avg(price) FROM scratch.account'"
            )
        );
        Assert.Equal(
            "50000\nexit 3",
            await _fixture.ShellWithDrAsync(
                $"dr-restore sql latest {_fixture.Space}/data --at 1s -- -Ne 'SELECT count(*) FROM account' || echo exit $?"
            )
        );
    }

    [Fact]
    public async Task A_table_of_SQLite_has_its_index_and_a_damaged_one_prints_nothing()
    {
        await _fixture.ShellAsync(
            "sqlite3 data/app.db 'CREATE TABLE a_b AS SELECT value FROM generate_series(1, 5000); CREATE INDEX i ON a_b (value); CREATE TABLE axb (id)'; cp data/app.db data/bad.db"
        );
        await _fixture.DamageAsync("data/bad.db", 8192);
        await _fixture.BackUpAsync();
        var get = $"dr-restore get latest --table a_b volumes:{_fixture.Space}/data";

        _fixture.Programs.Write("table.sql", (await _fixture.RunAsync(0, $"{get}/app.db")).Out);

        Assert.Equal(
            "a_b\ni\n5000",
            await _fixture.ShellAsync(
                "sqlite3 :memory: '.read table.sql' 'SELECT name FROM sqlite_master' 'SELECT count(*) FROM a_b'"
            )
        );
        Assert.Equal("", (await _fixture.RunAsync(1, $"{get}:/bad.db")).Out);
        await _fixture.RunAsync(2, get);
    }

    public ValueTask DisposeAsync()
    {
        _fixture.Dispose();
        return ValueTask.CompletedTask;
    }

    private async Task SaveAsync(string table) =>
        await File.WriteAllTextAsync(
            _fixture.PathOf("data/table.sql"),
            (await _fixture.RunAsync(0, $"{Get} {table}")).Out,
            VolumeFixture.Cancellation
        );
}
