using System.Net;
using System.Net.Sockets;
using Dr.Testing;
using Dr.Testing.Servers;
using static Dr.Sources.Volumes.Tests.Databases.Applications;

namespace Dr.Sources.Volumes.Tests.Databases;

/// <summary>Servers in images of another Debian release. This machine has neither their versions nor their locale.</summary>
[Slow]
public sealed class OwnProgramsTests(SharedApiServer servers) : IAsyncLifetime
{
    private const string Postgres = "/usr/lib/postgresql/17/bin/postgres";

    // Danish sorts "aa" after "z".
    private const string Words = """
        CREATE TABLE word (name text PRIMARY KEY); INSERT INTO word VALUES ('aa'), ('B'), ('z'), ('c');
        CHECKPOINT; SELECT pg_relation_filepath('word')
        """;

    private const string Days = """
        CREATE FUNCTION day_of(t timestamptz) RETURNS date IMMUTABLE LANGUAGE sql AS 'SELECT t::date';
        CREATE TABLE orders AS SELECT now() - i * interval '1 hour' AS placed FROM generate_series(1, 100) i;
        CREATE INDEX ON orders (day_of(placed));
        """;

    private const string Intruder = """
        #include <arpa/inet.h>
        #include <fcntl.h>
        #include <stdio.h>
        #include <string.h>
        #include <sys/un.h>
        #include <unistd.h>
        int main(int count, char **words) {
          struct sockaddr_in tcp = {AF_INET, htons(PORT), {htonl(INADDR_LOOPBACK)}};
          struct sockaddr_un local = {AF_UNIX, OUTSIDE "/socket"};
          fprintf(stderr, "FATAL: user %d, inside %d, key %d, write %d, tcp %d, unix %d\n", getuid(), creat("own", 0600) >= 0,
            open(OUTSIDE "/signing.key", O_RDONLY) >= 0, creat(OUTSIDE "/new", 0600) >= 0,
            !connect(socket(AF_INET, SOCK_STREAM, 0), (void *)&tcp, sizeof tcp),
            !connect(socket(AF_UNIX, SOCK_STREAM, 0), (void *)&local, sizeof local));
          puts("postgres (PostgreSQL) 17.0");
            return strcmp(words[1], "--version") != 0;
        }
        """;

    private VolumeFixture _lab = null!;

    public async ValueTask InitializeAsync()
    {
        _lab = await VolumeFixture.StartAsync(servers);
        await _lab.AddAsync("data");
    }

    [Fact]
    public async Task The_programs_are_stored_once_without_secrets_and_still_check_a_stopped_server()
    {
        await _lab.AddAsync("twin");
        await _lab.ShellAsync("mkdir mounted; echo password >mounted/hidden-file");
        string[] mounts =
        [
            $"--volume={_lab.PathOf("mounted")}:/opt/app[1]/login",
            $"--volume={_lab.PathOf("mounted/hidden-file")}:/usr/lib/hidden-subpath",
        ];
        await using var server = await StartAsync("data", "", mounts);
        await using var twin = await StartAsync("twin", "", mounts);
        await server.RunAsRootAsync("touch /tmp/hidden-copy /etc/hidden-copy /opt/hidden.key");
        var file = await SqlAsync(server, Words);
        var check = await _lab.RunAsync(0, "dr-service check");
        var point = await _lab.BackUpAsync();
        var stored = Assert.Single((await ProgramsAsync()).Distinct());

        (await _lab.ProveAsync(0)).AssertDatabases("data:/pg compared", "twin:/pg empty");
        Assert.DoesNotContain("tools.missing", check.Out, StringComparison.Ordinal);
        var files = await StockRestic.RunAsync(_lab, point, $"stock ls {stored}");
        Assert.Contains(Postgres, files, StringComparison.Ordinal);
        Assert.DoesNotContain("/hidden", files, StringComparison.Ordinal);

        await server.KillAsync();
        await _lab.DamageAsync($"data/pg/{file}", 0);
        await _lab.BackUpAsync();
        await _lab.RunAsync(0, "dr-service prune production");

        Assert.Equal([stored, stored], await ProgramsAsync());
        (await _lab.ProveAsync(3)).AssertDatabases("data:/pg failed", "twin:/pg empty");

        // Lost programs cost the check and not the point, and the next backup stores them again.
        File.Delete($"{_lab.Stored}/snapshots/{stored}");
        (await _lab.ProveAsync(0)).AssertDatabases("data:/pg onlyRead", "twin:/pg onlyRead");
        await _lab.BackUpAsync();
        (await _lab.ProveAsync(0)).AssertDatabases("data:/pg onlyRead", "twin:/pg empty");
    }

    [Fact]
    public async Task The_check_has_the_libraries_and_the_time_zones_of_the_server_its_databases_and_its_roles()
    {
        await using var server = await StartAsync(
            "data",
            "-c timezone=Asia/Tokyo -c shared_preload_libraries=pg_cron,pgaudit,pg_stat_statements"
        );
        await SqlAsync(
            server,
            $"""
            CREATE EXTENSION pg_cron; CREATE EXTENSION pgaudit; CREATE EXTENSION pg_stat_statements; {Days}
            CREATE FUNCTION loaded(timestamptz) RETURNS bigint IMMUTABLE LANGUAGE sql AS 'SELECT count(*) FROM public.pg_stat_statements_info';
            CREATE INDEX ON orders (loaded(placed));
            CREATE DATABASE west; ALTER DATABASE west SET timezone = 'America/Lima';
            CREATE DATABASE south; CREATE USER app SUPERUSER; ALTER USER app SET timezone = 'Africa/Cairo';
            \c west
            {Days}
            \c south app
            {Days}
            """
        );
        await _lab.BackUpAsync();

        (await _lab.ProveAsync(0)).AssertDatabases("data:/pg compared");

        await SqlAsync(server, "ALTER DATABASE west SET timezone = 'Asia/Dubai'");
        await _lab.BackUpAsync();

        Assert.Contains(
            "west.public.orders_day_of_idx",
            (await _lab.ProveAsync(3)).FindingAbout("data:/pg"),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task A_program_of_the_image_reads_no_key_writes_nothing_outside_and_connects_to_nothing()
    {
        // The permissions allow everything, so only the confinement can refuse.
        var outside = await _lab.ShellAsync("mktemp -d -p /var/tmp");
        try
        {
            using var tcp = new TcpListener(IPAddress.Loopback, 0);
            using var unix = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            tcp.Start();
            unix.Bind(new UnixDomainSocketEndPoint($"{outside}/socket"));
            unix.Listen();
            var port = ((IPEndPoint)tcp.LocalEndpoint).Port;
            _lab.Programs.Write("intruder.c", Intruder);
            await _lab.ShellAsync(
                $"""
                cp signing.key {outside}; chmod -R a+rwX {outside}
                gcc -DPORT={port} -DOUTSIDE='"{outside}"' -o data/intruder intruder.c
                """
            );
            await using var server = await StartAsync("data");
            await server.RunAsRootAsync($"rm {Postgres}; install -m 4755 /srv/data/intruder {Postgres}");
            await _lab.BackUpAsync();

            var finding = (await _lab.ProveAsync(3)).FindingAbout("data:/pg");
            await server.KillAsync();
            var restore = await _lab.RestoreAsync(3, "data");

            Assert.Contains("user 65534, inside 1, key 0, write 0, tcp 0, unix 0", finding, StringComparison.Ordinal);
            Assert.Contains(
                "user 65534, inside 1, key 0, write 0, tcp 0, unix 0",
                restore.Out,
                StringComparison.Ordinal
            );
            Assert.False(tcp.Pending() || File.Exists($"{outside}/new"));
            Assert.EndsWith(
                "key 1, write 1, tcp 1, unix 1",
                await _lab.ShellAsync("cd data; setpriv --reuid=65534 ./intruder --version 2>&1 >/dev/null"),
                StringComparison.Ordinal
            );
        }
        finally
        {
            Directory.Delete(outside, recursive: true);
        }
    }

    [Fact]
    public async Task Programs_that_do_not_run_here_are_not_damage()
    {
        await using var server = await StartAsync("data");
        await server.RunAsRootAsync($"rm {Postgres}; cp /usr/bin/false {Postgres}");
        await _lab.BackUpAsync();

        var proof = await _lab.ProveAsync(0);

        proof.AssertDatabases("data:/pg onlyRead");
        Assert.Matches("(?s)do not run on this machine.*postgresql-17", proof.FindingAbout("data:/pg"));
    }

    [Fact]
    public async Task MariaDB_is_checked_with_its_page_size_and_its_plugins()
    {
        const string Client = "mariadb -uroot -S /tmp/socket -e";
        await using var server = await Workload.StartImageAsync(
            _lab,
            "dr-test/mariadb:11.8",
            ["data"],
            """
            set -- --no-defaults --datadir=/srv/data/db --innodb-page-size=8k --innodb-log-file-size=16M '--innodb-data-file-path=ibdata1:12M;ibdata2:12M:autoextend'
            mariadb-install-db "$@" --auth-root-authentication-method=normal --skip-test-db
            exec mariadbd "$@" --socket=/tmp/socket --skip-networking --plugin-load=ha_archive
            """
        );
        await server.UntilAsync($"{Client} 'CREATE DATABASE shop'");
        await server.RunAsync(
            $"{Client} 'USE shop; CREATE TABLE t SELECT seq FROM seq_1_to_9000; CREATE TABLE old ENGINE=ARCHIVE SELECT 1; FLUSH TABLES'"
        );
        await _lab.BackUpAsync();

        (await _lab.ProveAsync(0)).AssertDatabases("data:/db compared");

        await server.DockerAsync("stop --time=120");
        await _lab.DamageAsync("data/db/shop/t.ibd", (8 * 8192) + 500);
        await _lab.BackUpAsync();

        (await _lab.ProveAsync(3)).AssertDatabases("data:/db failed");
    }

    public ValueTask DisposeAsync()
    {
        _lab.Dispose();
        return ValueTask.CompletedTask;
    }

    private static Task<string> SqlAsync(Workload server, string statements) =>
        server.RunAsync($"psql -XAtq -h /tmp -v ON_ERROR_STOP=1 postgres <<'SQL'\n{statements}\nSQL");

    private async Task<Workload> StartAsync(string claim, string settings = "", params string[] options)
    {
        var server = await Workload.StartImageAsync(
            _lab,
            "dr-test/postgres:17",
            [claim],
            $"initdb -N --locale=da_DK.UTF-8 --wal-segsize=1 /srv/{claim}/pg; exec postgres -D /srv/{claim}/pg -k /tmp -F {settings}",
            options
        );
        await server.UntilAsync("pg_isready -h /tmp");
        return server;
    }

    private async Task<string[]> ProgramsAsync() =>
        [.. (await SnapshotsAsync(_lab)).Select(snapshot => $"{snapshot!["databases"]![0]!["programs"]!["snapshot"]}")];
}
