using System.Text.Json.Nodes;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests.Databases;

/// <summary>Busy databases on the claim <c>data</c>. Each moves money between accounts, so that a torn copy shows in their sum.</summary>
internal static class Applications
{
    public const string Password = "it's a $ecret";

    public const string Psql = "psql -XAt -c";

    public const string MariaDbClient = "MYSQL_PWD=$MARIADB_ROOT_PASSWORD mariadb -uroot -S /tmp/socket -NB";

    public const string MySqlClient = "MYSQL_PWD=$MYSQL_ROOT_PASSWORD /opt/mysql/bin/mysql -uroot -S /tmp/socket -NB";

    /// <summary>Makes an SQLite database too large to be read between two of its transactions.</summary>
    public const string Large = "CREATE TABLE filler AS SELECT zeroblob(100000000)";

    private const string Transfer = """
        SET @from = 1 + FLOOR(RAND() * 50000), @to = 1 + FLOOR(RAND() * 50000); START TRANSACTION;
        UPDATE shop.account SET balance = balance - 7 WHERE id = @from; UPDATE shop.account SET balance = balance + 7 WHERE id = @to; COMMIT;
        """;

    private const string Sqlite = """
        import random, sqlite3, sys, time
        db = sqlite3.connect(sys.argv[2], isolation_level=None, timeout=60)
        if sys.argv[1] == "check":
            sys.exit(print(*db.execute("PRAGMA integrity_check(1)").fetchone(), *db.execute("SELECT count(*), sum(balance), max(balance) > 0 FROM account").fetchone()))
        db.executescript(sys.argv[1] + '''; PRAGMA synchronous=OFF; PRAGMA wal_autocheckpoint=50;
          CREATE TABLE account (id INTEGER PRIMARY KEY, balance INTEGER, note BLOB); CREATE INDEX by_balance ON account (balance);
          WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 50000) INSERT INTO account SELECT i, 0, randomblob(400) FROM n''')
        while True:
            db.execute("BEGIN IMMEDIATE")
            for change in (7, -7):
                db.execute("UPDATE account SET balance = balance + ? WHERE id = ?", (change, random.randint(1, 50000)))
            db.execute("COMMIT")
            open("/tmp/" + sys.argv[2].split("/")[-1] + ".ready", "w").close()
            time.sleep(0.001)
        """;

    /// <summary>As the official image: a superuser with another name and a password, and an entry point that unsets both.</summary>
    /// <param name="initdb">Further options.</param>
    public static async Task<Workload> StartPostgresAsync(
        VolumeFixture lab,
        string[] claims,
        string initdb = "",
        params IEnumerable<string> options
    )
    {
        var server = await Workload.StartAsync(
            lab,
            claims,
            $"""
            [ -d /srv/data/pg ] || echo "$PGPASSWORD" | initdb -U "$PGUSER" -A scram-sha-256 --pwfile=/dev/stdin --no-sync -k --wal-segsize=1 {initdb} /srv/data/pg
            exec env -i PATH=$PATH postgres -D /srv/data/pg -k /tmp -c max_wal_size=8MB -c min_wal_size=2MB -c shared_buffers=4MB -c fsync=off -c listen_addresses=
            """,
            [
                "--env=PGUSER=owner",
                $"--env=PGPASSWORD={Password}",
                "--env=PGHOST=/tmp",
                "--env=PGDATABASE=postgres",
                .. options,
            ]
        );
        await server.UntilAsync("pg_isready");
        return server;
    }

    /// <summary>The options of a container with PostgreSQL 12 or 18. Its path is compiled in, and may be in root's home.</summary>
    public static string[] OtherPostgres(VolumeFixture lab, string version)
    {
        var folder = TestCache.Require($"postgresql/{version}/bin/postgres", "eng/postgresql.sh")[
            ..^"/bin/postgres".Length
        ];
        return
        [
            $"--volume={lab.PathOf("home")}:/root",
            $"--volume={folder}:{folder}:ro",
            $"--env=PATH={folder}/bin:/usr/bin",
        ];
    }

    /// <summary>The WAL is small, so that checkpoints follow each other and recycle it.</summary>
    public static async Task LoadPostgresAsync(Workload server, string options = "")
    {
        await server.RunAsync($"pgbench -i -q -s 3 {options}");
        await server.SpawnAsync("exec pgbench -n -c 2 -T 900");
        await server.UntilAsync($"{Psql} 'SELECT 1 FROM pgbench_history LIMIT 1' | grep -q 1");
    }

    public static async Task AssertPostgresWorksAsync(Workload server)
    {
        await server.UntilAsync("pg_isready");
        var sums = await server.RunAsync(
            $"""
            {Psql} 'SELECT sum(abalance) FROM pgbench_accounts UNION SELECT sum(tbalance) FROM pgbench_tellers
              UNION SELECT sum(bbalance) FROM pgbench_branches UNION SELECT sum(delta) FROM pgbench_history'
            """
        );
        Assert.Matches(@"^-?\d+$", sums);
        await server.RunAsync("pg_amcheck --install-missing --heapallindexed && pgbench -n -t 5");
    }

    public static async Task<Workload> StartMariaDbAsync(VolumeFixture lab, params IEnumerable<string> options)
    {
        var server = await Workload.StartAsync(
            lab,
            ["data"],
            """
            mkdir -p /srv/data/logs
            [ -d /srv/data/db ] || mariadb-install-db --datadir=/srv/data/db --auth-root-authentication-method=normal --skip-test-db
            exec mariadbd --datadir=/srv/data/db --socket=/tmp/socket --skip-networking --log-bin=/srv/data/logs/binlog --innodb-buffer-pool-size=16M \
              --innodb-log-file-size=16M --innodb-flush-log-at-trx-commit=2
            """,
            [$"--env=MARIADB_ROOT_PASSWORD={Password}", .. options]
        );
        await LoadAsync(server, "mariadb", MariaDbClient, "SET max_recursive_iterations = 50000");
        await server.RunAsync($"{MariaDbClient} -e 'CREATE TABLE shop.note ENGINE=MyISAM SELECT 42 AS answer'");
        return server;
    }

    public static async Task<Workload> StartMySqlAsync(VolumeFixture lab)
    {
        var server = await Workload.StartAsync(
            lab,
            ["data"],
            """
            server="/opt/mysql/bin/mysqld --no-defaults --basedir=/opt/mysql --datadir=/srv/data/db --plugin-dir=/opt/mysql/lib/plugin"
            [ -d /srv/data/db ] || $server --initialize-insecure
            exec $server --socket=/tmp/socket --mysqlx-socket=/tmp/mysqlx.sock --skip-networking --innodb-buffer-pool-size=16M \
              --innodb-flush-log-at-trx-commit=2 --sync-binlog=0
            """,
            $"--env=MYSQL_ROOT_PASSWORD={Password}",
            $"--volume={TestCache.Require("mysql/8.4.2/bin/mysqld", "eng/mysql.sh 8.4.2")[..^"/bin/mysqld".Length]}:/opt/mysql:ro"
        );
        await LoadAsync(server, "/opt/mysql/bin/mysql", MySqlClient, "SET cte_max_recursion_depth = 50000");
        return server;
    }

    public static async Task AssertAccountsAddUpAsync(Workload server, string client)
    {
        await server.UntilAsync($"{client} -e 'SELECT 1'");
        Assert.Equal(
            "shop.account check status OK 50000 0 1",
            await server.RunAsync(
                $"echo $({client} -e 'CHECK TABLE shop.account; SELECT count(*), sum(balance), max(balance) > 0 FROM shop.account IGNORE INDEX (balance)')"
            )
        );
    }

    /// <summary>A container that only waits. After a restart, no application changes the restored files.</summary>
    public static Task<Workload> StartIdleAsync(VolumeFixture lab, params IEnumerable<string> options) =>
        Workload.StartAsync(lab, ["data"], "exec sleep infinity", [$"--env=APP={Sqlite}", .. options]);

    /// <summary>Counts in the first and then in the last eight bytes of a file, more often than that can be read.</summary>
    public static async Task StartRestlessAsync(Workload app, string file)
    {
        const string Script = """
            import itertools, os, sys, time
            file = os.open(sys.argv[1], os.O_RDWR | os.O_CREAT)
            for count in itertools.count():
                for position in (0, 200 << 20):
                    os.pwrite(file, b"%8d" % count, position)
                time.sleep(0.001)
            """;
        await app.SpawnAsync($"exec python3 -c '{Script}' /srv/data/{file}");
        await app.UntilAsync($"test -s /srv/data/{file}");
    }

    /// <param name="file">Relative to the volume.</param>
    public static async Task LoadSqliteAsync(Workload app, string file, string pragma = "PRAGMA journal_mode=WAL")
    {
        await app.SpawnAsync($"exec python3 -c \"$APP\" '{pragma}' '/srv/data/{file}'");
        await app.UntilAsync($"test -e '/tmp/{Path.GetFileName(file)}.ready'");
    }

    public static async Task AssertSqliteWorksAsync(Workload app, string file) =>
        Assert.Equal("ok 50000 0 1", await app.RunAsync($"python3 -c \"$APP\" check '/srv/data/{file}'"));

    /// <summary>Of the newest point: <c>CLAIM CONSISTENCY</c>, each followed by its databases as <c>ENGINE PATH CONSISTENCY</c>.</summary>
    public static async Task<string[]> ConsistencyAsync(VolumeFixture lab) =>
        [
            .. (await SnapshotsAsync(lab)).SelectMany(snapshot =>
                (snapshot!["databases"]?.AsArray() ?? [])
                    .Select(database => $"{database!["engine"]} {database["path"]} {database["consistency"]}")
                    .Prepend($"{$"{snapshot["name"]}".Split('/')[1]} {snapshot["consistency"]}")
            ),
        ];

    public static async Task<JsonArray> SnapshotsAsync(VolumeFixture lab) =>
        (await lab.RunAsync(0, "dr-restore show latest --json")).Json["manifest"]!["sources"]!["volumes"]![
            "snapshots"
        ]!.AsArray();

    private static async Task LoadAsync(Workload server, string program, string client, string recursion)
    {
        await server.UntilAsync($"{program} -uroot -S /tmp/socket -e 'SELECT 1'");
        await server.RunAsync(
            $"""
            {program} -uroot -S /tmp/socket <<'SQL'
            {recursion}; CREATE DATABASE shop; CREATE TABLE shop.account (id INT PRIMARY KEY, balance BIGINT, note VARCHAR(500), KEY (balance));
            INSERT INTO shop.account WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 50000) SELECT i, 0, REPEAT(SHA2(i, 256), 7) FROM n;
            ALTER USER root@localhost IDENTIFIED BY "{Password}";
            SQL
            """
        );
        await StartTransfersAsync(server, client);
    }

    public static async Task StartTransfersAsync(Workload server, string client)
    {
        await server.UntilAsync($"{client} -e 'SELECT 1'");
        await server.SpawnAsync($"yes '{Transfer}' | {client}");
        await server.UntilAsync($"{client} -e 'SELECT max(balance) > 0 FROM shop.account' | grep -q 1");
    }
}
