using System.Text.Json.Nodes;
using Dr.Sources.Volumes.Tests.Databases;
using Dr.Testing;
using Dr.Testing.CommandLine;
using Dr.Testing.Servers;
using static Dr.Sources.Volumes.Tests.Databases.Applications;

namespace Dr.Sources.Volumes.Tests.Replication;

/// <summary>Servers that archive into a folder that is on no claim, with a command that refuses to overwrite.</summary>
[Slow]
public sealed class PostgreSqlRecoveryTests(SharedApiServer servers) : IAsyncLifetime
{
    private const string Marks = $"{Psql} 'SELECT name FROM mark' | xargs";
    private const string HasFailed = "last_failed_time > pg_postmaster_start_time()";
    private const string Serve =
        "-k /shared -c listen_addresses= -c fsync=off -c archive_mode=on -c 'archive_command=test ! -e /shared/wal/%f && cp %p /shared/wal/%f'";

    private VolumeFixture _lab = null!;

    private string[] Shared =>
        [$"--volume={_lab.PathOf("shared")}:/shared", "--env=PGHOST=/shared", "--env=PGDATABASE=postgres"];

    public async ValueTask InitializeAsync()
    {
        _lab = await VolumeFixture.StartAsync(servers);
        await _lab.AddAsync("db-0");
        await _lab.ShellAsync("mkdir -m 777 shared shared/wal; printf '\\n  wait: 20s' >>inventory.yaml");
    }

    [Fact]
    public async Task Each_restore_gets_a_timeline_of_its_own_and_the_archive_leads_to_the_restored_state()
    {
        await using var server = await StartPrimaryAsync();
        await server.RunAsync("pg_basebackup -c fast --no-sync -D /shared/base");
        await _lab.BackUpAsync();
        await WorkAsync(server, "mistake");

        Assert.Equal(2, await SetBackAsync(server));
        await server.RunAsync(
            """
            touch /shared/base/recovery.signal
            postgres --single -D /shared/base -c hot_standby=off -c 'restore_command=cp /shared/wal/%f %p' postgres <<SQL | grep -F '"point later"'
            SELECT string_agg(name, ' ') FROM mark
            SQL
            """
        );
        Assert.Equal(3, await SetBackAsync(server));
        var withoutFiles = await SetBackAsync(server, "rm -r db-0/pg");
        Assert.InRange(withoutFiles, 4, 200);
        Assert.Equal(withoutFiles + 1, await SetBackAsync(server));
        var afterUndo = await SetBackAsync(server, "rm -r db-0; mv $(ls -d db-0.before-* | head -n 1) db-0");
        Assert.InRange(afterUndo, withoutFiles + 2, 500);
    }

    [Fact]
    public async Task A_replica_that_lags_is_filled_from_its_primary_and_both_are_queried()
    {
        await _lab.AddAsync("db-1");
        await using var primary = await StartPrimaryAsync();
        await primary.RunAsync(
            $"mkdir /srv/db-0/space; {Psql} \"CREATE TABLESPACE space LOCATION '/srv/db-0/space'\" -c 'CREATE DATABASE gone'"
        );
        await using var replica = await StartReplicaAsync();
        await replica.RunAsync($"{Psql} 'SELECT pg_wal_replay_pause()'");
        await primary.RunAsync($"{Psql} 'DROP DATABASE gone' -c 'ALTER TABLE mark SET TABLESPACE space'");
        await _lab.BackUpAsync();
        await WorkAsync(primary, "mistake");
        await Task.WhenAll(primary.KillAsync(), replica.KillAsync());

        var alone = await _lab.RestoreAsync(3, "db-1");
        Assert.Equal([$"{_lab.Space}/db-1 notChecked"], VolumeFixture.Rows(alone));
        Assert.Contains(
            $"--select PersistentVolumeClaim/{_lab.Space}/db-0 --select",
            alone.Out,
            StringComparison.Ordinal
        );

        var both = await _lab.RestoreAsync(0, $"db-0 --select PersistentVolumeClaim/{_lab.Space}/db-1");
        Assert.Null(DatabaseOf(both)["isServing"]);
        await _lab.ShellAsync(
            "diff -r db-0/pg/base db-1/pg/base; diff -r db-0/space db-1/space; test -L db-1/pg/pg_wal"
        );
        await StartInPodAsync(primary, "db-0");
        await StartInPodAsync(replica, "db-1");
        var resume = $"dr-restore resume {both.Json["run"]} --json";
        Assert.True((bool?)DatabaseOf(await _lab.RunAsync(0, resume))["isServing"]);
        await WorkAsync(primary, "later");
        await replica.UntilAsync($"[ \"$({Marks})\" = 'point later' ]");

        await _lab.ShellAsync("chmod 555 shared/wal");
        await primary.RunAsync($"{Psql} 'SELECT txid_current()' -c 'SELECT pg_switch_wal()'");
        await AssertNotServingAsync("cannot archive");
        await replica.RunAsync(
            $"{Psql} \"ALTER SYSTEM SET primary_conninfo = 'host=/none'\" -c 'SELECT pg_reload_conf()'"
        );
        await AssertNotServingAsync("does not follow");
        await replica.RunAsync($"{Psql} 'SELECT pg_promote()'");
        await AssertNotServingAsync("are primaries");

        async Task AssertNotServingAsync(string problem)
        {
            var run = await _lab.RunAsync(3, resume);
            Assert.Equal([$"volumes.not-serving {_lab.Space}/db-0:/pg"], VolumeFixture.Codes(run.Json));
            Assert.Contains(problem, run.Out, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_replica_keeps_data_that_is_newer_than_the_last_snapshot_of_its_primary()
    {
        await _lab.AddAsync("db-1", "c");
        await using var primary = await StartPrimaryAsync();
        await using var replica = await StartReplicaAsync();
        await _lab.BackUpAsync();
        await WorkAsync(primary, "newer");
        await replica.UntilAsync($"{Marks} | grep newer");
        _lab.Down.Add($"{_lab.Space}-a");
        await _lab.RunAsync(3, "dr-service backup production");
        await Task.WhenAll(primary.KillAsync(), replica.KillAsync());

        var restore = await _lab.RestoreAsync(3, $"db-0 --select PersistentVolumeClaim/{_lab.Space}/db-1");

        await StartInPodAsync(replica, "db-1");
        Assert.Equal("point newer", await replica.RunAsync(Marks));
        Assert.Contains("db-1 may have newer data", restore.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_server_that_was_stopped_during_the_backup_keeps_its_unlogged_rows_and_archives_its_backlog_once()
    {
        await using var server = await StartPrimaryAsync();
        await _lab.ShellAsync("chmod 555 shared/wal");
        await server.RunAsync($"{Psql} 'CREATE UNLOGGED TABLE cache AS SELECT 42'");
        var waiting = await server.RunAsync($"{Psql} 'SELECT pg_walfile_name(pg_switch_wal())'");
        await server.DockerAsync("stop --time=120");
        await _lab.BackUpAsync();

        Assert.Equal(2, await SetBackAsync(server, "chmod 777 shared/wal"));
        Assert.Equal("42", await server.RunAsync($"{Psql} 'TABLE cache'"));
        Assert.True(File.Exists(_lab.PathOf($"shared/wal/{waiting}")));
        Assert.Equal(3, await SetBackAsync(server));
    }

    [Fact]
    public async Task If_the_recovery_fails_the_files_are_those_of_the_point_and_the_restore_warns()
    {
        await using var server = await StartPrimaryAsync();
        await server.KillAsync();
        await _lab.ShellAsync("rm db-0/pg/pg_wal/0*");
        await _lab.BackUpAsync();
        var digest = await _lab.DigestAsync("db-0");

        var restore = await _lab.RestoreAsync(3, "db-0");

        Assert.Equal([$"volumes.not-recovered {_lab.Space}/db-0:/pg"], VolumeFixture.Codes(restore.Json));
        Assert.Equal([$"{_lab.Space}/db-0 notChecked"], VolumeFixture.Rows(restore));
        Assert.Contains("valid checkpoint", restore.Out, StringComparison.Ordinal);
        Assert.Equal(digest, await _lab.DigestAsync("db-0"));
    }

    [Fact]
    public async Task A_member_that_was_added_after_the_point_is_a_warning()
    {
        await using var server = await StartPrimaryAsync();
        await _lab.BackUpAsync();
        await _lab.AddAsync("db-1");
        await server.KillAsync();

        var restore = await _lab.RestoreAsync(3, "db-0");

        Assert.Contains($"may have a replica on {_lab.Space}/db-1", restore.Out, StringComparison.Ordinal);
    }

    public ValueTask DisposeAsync()
    {
        _lab.Dispose();
        return ValueTask.CompletedTask;
    }

    private static JsonNode DatabaseOf(ProgramRun run) => Assert.Single(run.Json["volumes"]!["databases"]!.AsArray())!;

    private static async Task WorkAsync(Workload server, string mark)
    {
        await server.UntilAsync("pg_isready");
        await server.RunAsync($"{Psql} \"INSERT INTO mark VALUES ('{mark}')\"");
        var segment = await server.RunAsync(
            $"for round in 1 2 3; do {Psql} 'SELECT txid_current()' -c 'SELECT pg_walfile_name(pg_switch_wal())'; done | tail -n 1"
        );
        await server.UntilAsync(
            $"{Psql} \"SELECT {HasFailed} OR last_archived_wal = '{segment}' FROM pg_stat_archiver\" | grep t"
        );
        Assert.Equal("0", await server.RunAsync($"{Psql} 'SELECT count(*) FROM pg_stat_archiver WHERE {HasFailed}'"));
    }

    /// <returns>The new timeline.</returns>
    private async Task<long> SetBackAsync(Workload server, string before = "true")
    {
        await server.KillAsync();
        await _lab.ShellAsync(before);
        var restore = await _lab.RestoreAsync(0, "db-0");
        await server.DockerAsync("start");
        await WorkAsync(server, "later");
        Assert.Equal("point later", await server.RunAsync(Marks));
        return (long)DatabaseOf(restore)["timeline"]!;
    }

    private async Task StartInPodAsync(Workload server, string claim)
    {
        await server.DockerAsync("start");
        await server.UntilAsync("pg_isready");
        await _lab.UseAsync(claim, pod: claim);
        await server.JoinAsync(claim);
    }

    private async Task<Workload> StartPrimaryAsync()
    {
        var server = await Workload.StartAsync(
            _lab,
            ["db-0"],
            $"[ -d /srv/db-0/pg ] || initdb -A trust -N -k --wal-segsize=1 /srv/db-0/pg; exec postgres -D /srv/db-0/pg {Serve}",
            Shared
        );
        await server.UntilAsync($"{Psql} 'CREATE TABLE mark (name text)'");
        await WorkAsync(server, "point");
        return server;
    }

    // Its WAL and its tablespace are at other paths than the primary's.
    private async Task<Workload> StartReplicaAsync()
    {
        var server = await Workload.StartAsync(
            _lab,
            ["db-1"],
            $"""
            [ -d /srv/db-1/pg ] || pg_basebackup -p 5432 -D /srv/db-1/pg --waldir=/srv/db-1/wal -T /srv/db-0/space=/srv/db-1/space -R -C -S standby -c fast -N
            exec postgres -D /srv/db-1/pg {Serve}
            """,
            [.. Shared, "--env=PGPORT=5433"]
        );
        await server.UntilAsync("pg_isready");
        return server;
    }
}
