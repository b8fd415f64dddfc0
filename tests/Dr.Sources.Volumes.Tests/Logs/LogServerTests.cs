using Dr.Segments;
using Dr.Sources.Volumes.Tests.Databases;
using Dr.Testing;
using Dr.Testing.Servers;
using static Dr.Sources.Volumes.Tests.Databases.Applications;

namespace Dr.Sources.Volumes.Tests.Logs;

/// <summary>What happens to a followed server, and what Dr must not do to it.</summary>
[Slow]
public sealed class LogServerTests(SharedApiServer servers) : LogSite(servers)
{
    private const string Slots = $"{Psql} 'SELECT count(*) FROM pg_replication_slots'";

    [Fact]
    public async Task A_suspended_or_killed_service_keeps_no_slot_and_blocks_no_shutdown_and_the_last_commits_are_stored()
    {
        await using var server = await StartFollowedAsync();
        Assert.Equal(
            "1|0",
            await SqlAsync(
                server,
                "SELECT count(*), (SELECT count(*) FROM pg_stat_replication) FROM pg_replication_slots"
            )
        );
        await SignalServiceAsync("STOP");
        await server.UntilAsync($"[ $({Slots}) = 0 ]");
        await SignalServiceAsync("CONT");
        await CatchUpAsync();
        await KillServiceAsync();
        await server.UntilAsync($"[ $({Slots}) = 0 ]");
        StartService();
        await CatchUpAsync();

        // The shutdown is a smart one, which waits for every session. Its checkpoint removes segments that Dr has not read.
        await SignalServiceAsync("STOP");
        await SqlAsync(
            server,
            "INSERT INTO item SELECT generate_series(1, 5000), repeat('x', 1100); SELECT pg_sleep(0.5)"
        );
        await server.DockerAsync("stop --time=15");
        Assert.Contains("database system is shut down", await server.LogAsync(), StringComparison.Ordinal);

        // The node needs a tenth of a second to notice the end.
        await Fixture.ShellAsync("sleep 1; rm -r data/pg");
        await SignalServiceAsync("CONT");
        await UntilAsync("its end is stored", () => End is { IsStopped: true });

        Assert.Null(End!.Gap);
        await Fixture.RunAsync(3, RestoreAt(RestoreMoment.Text(Now)));
        Assert.Equal("5000", await QueryAtAsync(server, "now"));
    }

    [Fact]
    public async Task A_failover_is_followed_while_the_shutdown_of_the_old_primary_hangs()
    {
        await AddClaimAsync("db-0");
        await AddClaimAsync("db-1");
        await using var pair = await PatroniPair.StartAsync(Fixture, "15", 1);
        await pair.AwaitAsync();
        StartService();
        await CatchUpAsync();

        await pair.HangAsync();
        await PauseAsync(2);
        await CatchUpAsync();

        Assert.Null(End!.Gap);
    }

    [Fact]
    public async Task A_database_is_covered_again_when_its_deleted_claim_returns()
    {
        await using var server = await StartFollowedAsync();
        var moment = await CatchUpAsync();
        await server.DockerAsync("stop");
        await Fixture.RunAsync(0, RestoreAt(moment));
        await Fixture.DeleteAsync("pvc/data");
        await Fixture.DeleteAsync($"pv/{Fixture.Space}-data");
        await UntilAsync("it is no longer followed", () => End is null);

        await AddClaimAsync("data");
        await server.DockerAsync("start");
        await server.UntilAsync($"{Psql} 'INSERT INTO item VALUES (1)'");

        Assert.Equal("1", await QueryAtAsync(server, await CatchUpAsync()));
    }

    [Fact]
    public async Task A_backup_under_light_writes_is_continued_and_an_open_prepared_transaction_is_a_warning()
    {
        await using var server = await StartFollowedAsync();
        await SqlAsync(server, "ALTER SYSTEM SET max_prepared_transactions = 2; CREATE TABLE tick (id int)");
        await server.DockerAsync("restart");
        await server.UntilAsync("pg_isready");
        await server.SpawnAsync("echo 'INSERT INTO tick VALUES (1)' | pgbench -n -f - -R 50 -T 600");
        await CatchUpAsync();
        await SqlAsync(
            server,
            "INSERT INTO item SELECT generate_series(1, 200); BEGIN; DELETE FROM item; PREPARE TRANSACTION 'open'"
        );
        await SqlAsync(server, "SELECT pg_logical_emit_message(true, 'load', repeat('x', 12000000))");
        var open = await CatchUpAsync();
        await SqlAsync(server, "COMMIT PREPARED 'open'");
        var committed = await CatchUpAsync();
        await KillServiceAsync();

        Assert.Contains(
            "item (200 rows)",
            (await Fixture.RunAsync(0, "dr-restore history")).Out,
            StringComparison.Ordinal
        );
        Assert.Equal("open", await QueryAtAsync(server, open, "SELECT gid FROM pg_prepared_xacts", exitCode: 3));
        Assert.Equal("0", await QueryAtAsync(server, committed));
    }

    [Fact]
    public async Task While_the_store_is_down_the_WAL_is_released_before_the_disk_is_full_and_the_gap_is_reported()
    {
        await using var disk = await LoopDisk.MountAsync(Fixture, "data", "200M");
        await ShareMountAsync("data");
        await using var server = await StartFollowedAsync();
        var before = await CatchUpAsync();
        await Fixture.ShellAsync("mv store away; touch store");

        await server.RunAsync(
            $"for round in $(seq 80); do {Psql} \"SELECT pg_logical_emit_message(true, 'load', repeat('x', 4000000))\" -c CHECKPOINT; sleep 0.1; done"
        );
        await SqlAsync(server, "INSERT INTO item VALUES (0)");
        var during = RestoreMoment.Text(Now);
        await Fixture.ShellAsync("rm store; mv away store");
        var after = await CatchUpAsync();

        Assert.Contains(
            "cannot be restored to moments between",
            (await Fixture.RunAsync(3, "dr-restore status")).Out,
            StringComparison.Ordinal
        );
        await KillServiceAsync();
        await server.KillAsync();
        Assert.Contains(
            "the nearest is `--at ",
            (await Fixture.RunAsync(10, RestoreAt(during))).Error,
            StringComparison.Ordinal
        );
        Assert.Equal("0", await QueryAtAsync(server, before));
        Assert.Equal("1", await QueryAtAsync(server, after));
    }

    [Fact]
    public async Task A_server_that_was_set_back_by_other_means_is_a_gap_and_one_that_was_stopped_during_a_backup_is_none()
    {
        await using var server = await StartFollowedAsync();
        await server.DockerAsync("stop");
        await Fixture.ShellAsync("cp -a data/pg snapshot");
        await Fixture.BackUpAsync();
        await server.DockerAsync("start");
        await server.UntilAsync($"{Psql} 'INSERT INTO item VALUES (1)'");
        var first = await CatchUpAsync();
        Assert.Null(End!.Gap);

        // The other history has records of the same sizes.
        await KillServiceAsync();
        await server.KillAsync();
        await Fixture.ShellAsync("rm -r data/pg; mv snapshot data/pg");
        await server.DockerAsync("start");
        await server.UntilAsync($"{Psql} 'INSERT INTO item VALUES (2)' -c CHECKPOINT");
        StartService();
        var second = await CatchUpAsync();
        await KillServiceAsync();

        Assert.NotNull(End.Gap);
        Assert.Equal("1", await QueryAtAsync(server, first, "SELECT id FROM item"));
        Assert.Equal("2", await QueryAtAsync(server, second, "SELECT id FROM item"));
    }
}
