using Dr.Testing;
using Dr.Testing.Servers;
using static Dr.Sources.Volumes.Tests.Databases.Applications;

namespace Dr.Sources.Volumes.Tests.Databases;

[Slow]
public sealed class MySqlTests(SharedApiServer servers) : IAsyncLifetime
{
    private VolumeFixture _lab = null!;

    public async ValueTask InitializeAsync()
    {
        _lab = await VolumeFixture.StartAsync(servers);
        await _lab.AddAsync("data");
    }

    [Fact]
    public async Task A_busy_MariaDB_comes_back_whole_with_the_other_files_of_its_directory()
    {
        await using var server = await StartMariaDbAsync(_lab);
        await server.RunAsync(
            "cd /srv/data/db; mkdir exports; echo kept | tee .my-healthcheck.cnf dump.sql.261229 search.index exports/report.CSV"
        );

        await _lab.ShellAsync("mkdir -m 700 data/db/lost+found");

        await _lab.BackUpAsync();

        Assert.Equal(["data database", "MariaDB db database", "MariaDB logs database"], await ConsistencyAsync(_lab));
        Assert.Equal("", await server.RunAsync("find /tmp /srv/data -maxdepth 1 -name '.dr-*'"));
        await _lab.RunAsync(0, "dr-service prove production");
        await server.LoseAndRestoreAsync("data");
        await AssertAccountsAddUpAsync(server, MariaDbClient);
        Assert.Equal("42", await server.RunAsync($"{MariaDbClient} -e 'SELECT answer FROM shop.note'"));
        Assert.Equal(
            "kept",
            await server.RunAsync(
                "cd /srv/data/db; sort -u .my-healthcheck.cnf dump.sql.261229 search.index exports/report.CSV"
            )
        );
        Assert.Equal("binlog.000001", await server.RunAsync($"{MariaDbClient} -e 'SHOW BINARY LOGS' | cut -f 1"));
    }

    [Fact]
    public async Task Uploads_into_the_data_directory_are_a_warning()
    {
        await using var server = await StartMariaDbAsync(_lab);
        await server.SpawnAsync(
            "mkdir /srv/data/db/uploads; for n in $(seq 9999); do touch /srv/data/db/uploads/$n; sleep 0.1; done"
        );

        var backup = await _lab.RunAsync(3, "dr-service backup production --json");

        Assert.Contains("move those files beside", $"{backup.Json}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task If_the_temporary_directory_is_memory_the_backup_is_written_beside_the_data()
    {
        await using var server = await StartMariaDbAsync(_lab, "--tmpfs=/tmp");

        await _lab.BackUpAsync();

        Assert.Equal("", await server.RunAsync("find /tmp /srv -name '.dr-*'"));
        await server.LoseAndRestoreAsync("data");
        await AssertAccountsAddUpAsync(server, MariaDbClient);
    }

    [Fact]
    public async Task A_server_at_the_root_of_a_disk_is_backed_up_again_after_a_restore_over_its_files()
    {
        await using var disk = await Mount.TmpfsAsync(_lab.PathOf("data"), "1g", VolumeFixture.Cancellation);
        await using var server = await Workload.StartAsync(
            _lab,
            ["data"],
            """
            [ -d /srv/data/mysql ] || mariadb-install-db --datadir=/srv/data --auth-root-authentication-method=normal
            exec mariadbd --datadir=/srv/data --socket=/tmp/socket --skip-networking
            """
        );
        await server.UntilAsync($"{MariaDbClient} -e 'SELECT 1'");
        await _lab.BackUpAsync();
        await server.KillAsync();
        await _lab.RestoreAsync(0, "data");
        await server.DockerAsync("start");
        await server.UntilAsync($"{MariaDbClient} -e 'SELECT 1'");

        await _lab.BackUpAsync();

        Assert.Equal(["data database", "MariaDB  database"], await ConsistencyAsync(_lab));
    }

    [Theory]
    [InlineData("--innodb-log-group-home-dir=./redo", "")]
    [InlineData("", "DATA DIRECTORY = '/srv/data/far'")]
    public async Task A_server_that_would_not_start_from_one_directory_is_a_warning(string setting, string option)
    {
        await using var server = await Workload.StartAsync(
            _lab,
            ["data"],
            $"""
            mkdir -p /srv/data/db/redo; mariadb-install-db --datadir=/srv/data/db --auth-root-authentication-method=normal {setting}
            exec mariadbd --datadir=/srv/data/db --socket=/tmp/socket --skip-networking --innodb-open-files=10 {setting}
            """
        );
        await server.UntilAsync($"{MariaDbClient} -e 'SELECT 1'");

        // The other tables make InnoDB close the file of the first.
        await server.RunAsync(
            $"""
            {MariaDbClient} -e "CREATE DATABASE shop; CREATE TABLE shop.far (id INT) {option}; FLUSH TABLES shop.far FOR EXPORT; UNLOCK TABLES;
              $(seq -f 'CREATE TABLE shop.t%g (id INT);' 30)"
            """
        );

        var check = await _lab.RunAsync(3, "dr-service check --json");

        Assert.Contains($"volumes.inconsistent {_lab.Space}/data", VolumeFixture.Codes(check.Json));
    }

    [Fact]
    public async Task No_program_of_a_container_runs_as_root()
    {
        await using var server = await Workload.StartAsync(
            _lab,
            ["data"],
            """
            mariadb-install-db --datadir=/srv/data/db --user=root --auth-root-authentication-method=normal
            exec mariadbd --datadir=/srv/data/db --user=root --socket=/tmp/socket --skip-networking
            """,
            "--user=0:0"
        );
        await server.UntilAsync("mariadb -S /tmp/socket -e 'SELECT 1'");

        var check = await _lab.RunAsync(3, "dr-service check --json");

        Assert.Contains("runs as root", check.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_busy_MySQL_comes_back_whole_and_is_not_cloned_with_a_table_that_the_clone_would_empty()
    {
        await using var server = await StartMySqlAsync(_lab);
        await server.SpawnAsync($"for n in $(seq 9999); do {MySqlClient} -e \"CREATE DATABASE d$n\"; sleep 0.5; done");

        await _lab.BackUpAsync();

        Assert.Equal(["data database", "MySQL db database"], await ConsistencyAsync(_lab));
        Assert.Equal(
            "",
            await server.RunAsync($"{MySqlClient} -e 'SELECT name FROM mysql.plugin'; find /tmp -name '.dr-*'")
        );
        await server.RunAsync($"{MySqlClient} -e 'CREATE TABLE shop.note ENGINE=MyISAM SELECT 42 AS answer'");
        Assert.Contains(
            "another engine",
            (await _lab.RunAsync(3, "dr-service check --json")).Out,
            StringComparison.Ordinal
        );
        await server.LoseAndRestoreAsync("data");
        await AssertAccountsAddUpAsync(server, MySqlClient);
        await server.RunAsync($"cd /srv/data/db; for name in d*/; do {MySqlClient} -e \"USE ${{name%/}}\"; done");
    }

    public ValueTask DisposeAsync()
    {
        _lab.Dispose();
        return ValueTask.CompletedTask;
    }
}
