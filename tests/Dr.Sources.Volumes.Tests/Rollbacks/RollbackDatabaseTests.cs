using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Tests.Databases;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests.Rollbacks;

public sealed class RollbackDatabaseTests(SharedApiServer servers) : RollbackSite(servers)
{
    [Fact, Slow]
    public async Task PostgreSql_is_recovered_while_it_runs_and_only_with_all_its_claims()
    {
        const string Count = $"{Applications.Psql} 'SELECT count(*) FROM item'";
        await Fixture.AddAsync("wal");
        await using var server = await Applications.StartPostgresAsync(
            Fixture,
            ["data", "wal"],
            "--waldir=/srv/wal/pg"
        );
        await server.RunAsync($"{Applications.Psql} 'CREATE TABLE item AS SELECT generate_series(1, 9) AS id'");
        await Fixture.BackUpAsync();
        await AssertRefusedAsync(1, $"also has files on {Fixture.Space}/wal");
        await Fixture.UseAsync("data");
        App.Claims = ["data", "wal"];
        App.Stop = async () =>
        {
            await Fixture.ShellAsync("ls .dr-restore-*/recovered");
            await server.RunAsync($"{Applications.Psql} 'DELETE FROM item WHERE id > 2'");
            await server.KillAsync();
            await Fixture.DeleteAsync("pod/user");
        };
        App.Start = async () =>
        {
            await server.DockerAsync("start");
            await server.UntilAsync("pg_isready");
        };

        await RollBackAsync(0);
        Assert.Equal("9", await server.RunAsync(Count));
        var status = await Fixture.RunAsync(3, $"dr-restore status -n {Fixture.Space} --all");
        Assert.Matches($@"Rollbacks[^:]*:\d\d:\S+\s+rollback {App.Run} ", status.Out);
        Assert.Matches(@"restore time +\d+ (s|min) .*last rollback", status.Out);
        Assert.DoesNotContain("the state before a rollback", status.Out, StringComparison.Ordinal);

        await server.KillAsync();
        await UndoAsync(0);
        Assert.Equal("2", await server.RunAsync(Count));
    }

    [Fact, Slow]
    public async Task MariaDb_is_backed_up_without_the_files_that_are_staged_in_its_data_directory()
    {
        const string Sql = "mariadb -uroot -S /tmp/socket -NBe";
        await using var disk = await LoopDisk.MountAsync(Fixture, "data", "2G");
        await using var server = await Workload.StartAsync(
            Fixture,
            ["data"],
            """
            options='--datadir=/srv/data --innodb-log-file-size=16M'
            [ -d /srv/data/mysql ] || mariadb-install-db $options --auth-root-authentication-method=normal
            exec mariadbd $options --socket=/tmp/socket --skip-networking
            """
        );
        await server.UntilAsync($"{Sql} 'CREATE TABLE test.item SELECT 42'");
        await Fixture.BackUpAsync();
        App.Stop = async () =>
        {
            await server.RunAsync($"{Sql} 'DELETE FROM test.item'; ! ls /srv/data/.dr-restore-*/files");
            await Fixture.BackUpAsync();
            await server.KillAsync();
        };
        var stop = App.Stop;
        await UndoHalfPlacedAsync(server);
        (App.Undoes, App.Stop) = (null, stop);

        await RollBackAsync(0);

        Assert.Contains("data database", await Applications.ConsistencyAsync(Fixture));
        Assert.DoesNotContain(
            FileScan.StagePrefix,
            (await Fixture.RunAsync(0, $"dr-restore ls latest volumes:{Fixture.Space}/data")).Out,
            StringComparison.Ordinal
        );
        await server.DockerAsync("start");
        await server.UntilAsync($"{Sql} 'SELECT * FROM test.item' | grep 42");
    }

    [Fact, Slow]
    public async Task A_later_replica_is_no_warning_and_the_timeline_of_its_promotion_is_skipped()
    {
        await Fixture.AddAsync("db-0");
        await using var server = await Workload.StartAsync(
            Fixture,
            ["db-0"],
            "initdb -A trust -N --wal-segsize=1 /srv/db-0/pg; exec postgres -D /srv/db-0/pg -k /tmp",
            "--env=PGHOST=/tmp"
        );
        await server.UntilAsync("pg_isready");
        await Fixture.BackUpAsync();
        await Fixture.AddAsync("db-1");
        App.Claims = ["db-0"];
        App.LaterClaims = ["db-1"];
        App.Stop = server.KillAsync;

        await RollBackAsync(0);

        Assert.NotEqual("00000002.history", await Fixture.ShellAsync("cd db-0/pg/pg_wal; ls *.history"));
    }

    [Fact, Slow]
    public async Task Old_WAL_is_uploaded_before_the_stop()
    {
        await using var server = await Applications.StartPostgresAsync(Fixture, ["data"]);
        await Fixture.BackUpAsync();
        await Fixture.UseAsync("data");
        await server.RunAsync(
            $"{Applications.Psql} 'ALTER SYSTEM SET wal_keep_size = 100' -c 'SELECT pg_reload_conf()'"
        );
        await server.RunAsync(
            $"{Applications.Psql} 'CREATE TABLE item AS SELECT sha512(int4send(generate_series(1, 200000)))'"
        );
        var atStop = 0L;
        var whileDown = 0L;
        App.Stop = async () =>
        {
            await server.KillAsync();
            await Fixture.DeleteAsync("pod/user");
            atStop = await StoredBytesAsync();
        };
        App.Start = async () =>
        {
            whileDown = await StoredBytesAsync() - atStop;
            await server.DockerAsync("start");
            await server.UntilAsync("pg_isready");
        };

        await RollBackAsync(0);

        Assert.InRange(whileDown, 1, 3 << 20);

        async Task<long> StoredBytesAsync() =>
            long.Parse(await Fixture.ShellAsync("du -sb store | cut -f1"), provider: null);
    }

    private async Task UndoHalfPlacedAsync(Workload server)
    {
        await Fixture.ShellAsync("touch data/stuck; chattr +i data/stuck");
        App.Stop = server.KillAsync;
        await AssertRefusedAsync(1, "step volumes/place");
        await Fixture.ShellAsync("ls data/.dr-before-*/mysql; chattr -i data/stuck");
        await UndoAsync(0);
        Assert.Empty(await Fixture.ShellAsync("find data -name '.dr-*'"));
        await server.DockerAsync("start");
        await server.UntilAsync("mariadb-dump -uroot -S /tmp/socket --all-databases >/dev/null");
    }
}
