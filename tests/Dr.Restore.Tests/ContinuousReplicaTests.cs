using Dr.Segments;
using Dr.Testing;
using Dr.Testing.Servers;
using static Dr.Restore.Tests.FollowedDatabase;
using static Dr.Restore.Tests.FollowedReplica;

namespace Dr.Restore.Tests;

/// <summary>The moment of a followed replica is that of its primaries, not that of its own log.</summary>
[Slow]
public sealed class ContinuousReplicaTests
{
    private const string Reading = "SELECT, SHOW VIEW, TRIGGER, EVENT, RELOAD, PROCESS, REPLICATION SLAVE";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    [Theory]
    [InlineData(MariaDb, "IO_THREAD")]
    [InlineData(MariaDb, "SQL_THREAD")]
    [InlineData(OlderMySql, "")]
    [InlineData(MySql, "IO_THREAD")]
    [InlineData(MySql, "SQL_THREAD")]
    public async Task The_time_of_a_stop_is_not_covered_until_its_transactions_arrive(string product, string thread)
    {
        await using var site = await FollowedReplica.StartAsync(product);
        await site.FollowAsync();
        Assert.Null(site.Follower.Newest.Replica!.Problem);

        await site.ControlAsync($"STOP SLAVE {thread}");
        var stopped = Now;
        await site.AddHostAsync(2);
        var moment = await LaterMomentAsync(site.Follower);
        await site.AddHostAsync(3);

        Assert.NotNull(site.Follower.Newest.Replica!.Problem);
        await site.RefusedAsync(moment);
        var newest = await site.RestoreAsync(3, "now");
        Assert.Equal(1, newest.Hosts);
        Assert.True(newest.Moment <= stopped);
        await site.ControlAsync("START SLAVE");
        await site.Follower.CaughtUpAsync();
        Assert.Equal((2, Rounded(moment)), await site.RestoreAsync(0, moment));
        Assert.Null(site.Follower.Newest.Replica!.Problem);
    }

    [Fact]
    public async Task A_filter_that_is_set_after_the_point_ends_the_chain()
    {
        await using var site = await FollowedReplica.StartAsync(MariaDb);
        await site.FollowAsync();

        await site.ControlAsync("STOP SLAVE; SET GLOBAL replicate_wild_ignore_table = 'cattle.%'; START SLAVE");
        await site.AddHostAsync(2);
        await site.Follower.UntilAsync("it is no longer followed", () => site.Follower.Obstacle is not null);

        Assert.NotNull(site.Follower.Newest.Gap);
        Assert.Equal(1, (await site.RestoreAsync(3, "now")).Hosts);
    }

    [Theory]
    [InlineData(MariaDb)]
    [InlineData(MySql)]
    public async Task A_partition_in_which_the_threads_still_run_is_not_covered(string product)
    {
        await using var site = await FollowedReplica.StartAsync(product);
        await site.FollowAsync();

        site.Network.Add(ProxyFault.StallAfter(0, ProxyDirection.FromServer));
        var cut = Now;
        await site.AddHostAsync(2);
        var moment = await LaterMomentAsync(site.Follower);
        await site.AddHostAsync(3);

        Assert.Null(site.Follower.Newest.Replica!.Problem);
        Assert.True(site.Follower.Newest.Until <= cut);
        site.Network.Clear();
        await site.Follower.CaughtUpAsync();
        Assert.Equal(2, (await site.RestoreAsync(0, moment)).Hosts);
    }

    [Theory]
    [InlineData(MariaDb)]
    [InlineData(MySql)]
    public async Task A_delayed_replica_and_its_point_have_the_time_of_the_primary(string product)
    {
        await using var site = await FollowedReplica.StartAsync(product);
        await site.FollowAsync();
        await site.ControlAsync(
            "STOP SLAVE; CHANGE MASTER TO MASTER_DELAY = 3600, MASTER_HEARTBEAT_PERIOD = 1; START SLAVE"
        );

        await site.AddHostAsync(2);
        var added = Now;
        var moment = await LaterMomentAsync(site.Follower);
        await site.AddHostAsync(3);
        var point = await site.Follower.BackUpAsync();

        Assert.True(site.Follower.Newest.Until <= added);
        Assert.True(point.MomentOf("mysql") <= added);
        Assert.Equal((1, point.MomentOf("mysql")!.Value), await site.RestoreAsync(0, null));
        Assert.True((await site.RestoreAsync(0, "now")).Moment <= added);
        await site.ControlAsync(
            "STOP SLAVE; CHANGE MASTER TO MASTER_DELAY = 0, MASTER_HEARTBEAT_PERIOD = 1; START SLAVE"
        );
        await site.Follower.CaughtUpAsync();
        Assert.Equal(2, (await site.RestoreAsync(0, moment)).Hosts);
        Assert.Equal(3, (await site.RestoreAsync(0, "now")).Hosts);
    }

    [Fact]
    public async Task A_point_of_a_stopped_replica_has_no_moment_until_its_chain_catches_up()
    {
        await using var site = await FollowedReplica.StartAsync(MariaDb);
        await site.ControlAsync("STOP SLAVE");
        await site.AddHostAsync(2);

        var point = await site.Follower.BackUpAsync();
        site.Follower.Follow();
        var moment = await LaterMomentAsync(site.Follower);

        Assert.Null(point.MomentOf("mysql"));
        Assert.Equal(SegmentHeader.UnknownTime, site.Follower.Newest.Until);
        Assert.Equal(1, (await site.RestoreAsync(3, null)).Hosts);
        Assert.Equal(1, (await site.RestoreAsync(3, "now")).Hosts);
        await site.ControlAsync("START SLAVE");
        await site.Follower.CaughtUpAsync();
        Assert.Equal(2, (await site.RestoreAsync(0, moment)).Hosts);
    }

    [Theory]
    [InlineData(MariaDb)]
    [InlineData(MySql)]
    public async Task A_moment_at_which_one_of_two_channels_was_stopped_is_reported_as_older(string product)
    {
        await using var site = await FollowedReplica.StartAsync(product);
        var other = await site.AddPrimaryAsync();
        await site.FollowAsync();

        await site.ControlAsync(product == MariaDb ? "STOP SLAVE" : "STOP SLAVE FOR CHANNEL ''");
        await site.AddHostAsync(2);
        var added = Now;
        var moment = await LaterMomentAsync(site.Follower);
        await other.ExecuteAsync("INSERT INTO label VALUES (1)", "cattle", Cancellation);
        var afterBoth = await LaterMomentAsync(site.Follower);

        Assert.True(site.Follower.Newest.Until <= added);
        // The order of the two transactions must be noticed by a follower that has not seen the first.
        await site.Follower.StopAsync();
        await site.ControlAsync("START SLAVE");
        site.Follower.Follow();
        await site.Follower.CaughtUpAsync();
        var older = await site.RestoreAsync(3, moment);
        Assert.Equal(1, older.Hosts);
        Assert.True(older.Moment <= added.AddSeconds(1));
        Assert.Equal(2, (await site.RestoreAsync(0, afterBoth)).Hosts);
    }

    [Fact]
    public async Task Replication_that_is_removed_and_set_up_again_does_not_cover_the_stop()
    {
        await using var site = await FollowedReplica.StartAsync(MariaDb);
        await site.FollowAsync();
        await site.ControlAsync("STOP SLAVE");
        await site.AddHostAsync(2);
        var moment = await LaterMomentAsync(site.Follower);

        await site.ControlAsync("RESET SLAVE ALL");
        await site.Follower.CaughtUpAsync();
        Assert.Null(site.Follower.Newest.Replica);
        await site.ConnectAsync();
        await site.Follower.CaughtUpAsync();

        Assert.Equal(1, (await site.RestoreAsync(3, moment)).Hosts);
        Assert.Equal(2, (await site.RestoreAsync(0, "now")).Hosts);
    }

    [Fact]
    public async Task Without_the_replica_status_only_transactions_confirm_the_time()
    {
        await using var site = await FollowedReplica.StartAsync(MariaDb, $"{Reading}, BINLOG MONITOR ON *.*");
        var point = await site.Follower.BackUpAsync();
        site.Follower.Follow();
        var moment = await LaterMomentAsync(site.Follower);

        await site.AddHostAsync(2);
        var added = Now;
        await LaterMomentAsync(site.Follower);

        Assert.Null(point.MomentOf("mysql"));
        Assert.InRange(site.Follower.Newest.Until, moment, added);
        Assert.Contains("SLAVE MONITOR", site.Follower.Newest.Replica!.Problem, StringComparison.Ordinal);
        Assert.Equal(2, (await site.RestoreAsync(3, "now")).Hosts);
    }

    [Fact]
    public async Task Without_access_to_the_heartbeats_an_idle_primary_is_confirmed_after_the_timeout()
    {
        await using var site = await FollowedReplica.StartAsync(
            MySql,
            "REPLICATION CLIENT, REPLICATION SLAVE, RELOAD, PROCESS, SHOW_ROUTINE ON *.*",
            "SELECT, SHOW VIEW, TRIGGER, EVENT ON cattle.*"
        );
        await site.ControlAsync("STOP SLAVE; SET GLOBAL replica_net_timeout = 3; START SLAVE");
        await site.AddHostAsync(2);
        await site.AwaitHostsAsync(2);

        await site.FollowAsync();
        var idle = site.Follower.Newest;
        site.Network.Add(ProxyFault.StallAfter(0, ProxyDirection.FromServer, int.MaxValue));
        var cut = Now;
        await site.Follower.UntilAsync("it is cut off", () => site.Follower.Newest.ReadUntil > cut.AddSeconds(8));

        Assert.Null(idle.Replica!.Problem);
        Assert.Equal(TimeSpan.FromSeconds(4), idle.ReadUntil - idle.Until);
        Assert.True(site.Follower.Newest.Until <= cut);
        Assert.NotNull(site.Follower.Newest.Replica!.Problem);
        site.Network.Clear();
    }

    [Theory]
    [InlineData(MariaDb, 2)]
    [InlineData(MariaDb, 30)]
    [InlineData(MySql, 2)]
    public async Task A_deletion_on_a_primary_that_is_idle_afterwards_is_undone(string product, int heartbeatSeconds)
    {
        await using var site = await FollowedReplica.StartAsync(product);
        await site.FollowAsync();
        await site.ControlAsync(
            $"STOP SLAVE; CHANGE MASTER TO MASTER_HEARTBEAT_PERIOD = {heartbeatSeconds}; START SLAVE"
        );
        await site.AddHostAsync(2);
        await site.Primary.ExecuteAsync("DELETE FROM host", "cattle", Cancellation);
        // A replica is refused as the target.
        site.Follower.Lab.Reconfigure($"host: {site.Replica.Address}", $"host: {site.Primary.Address}");

        await site.Follower.RestoreAsync(
            0,
            "restore",
            "mysql:cattle.host",
            "--before-deletion",
            "--overwrite",
            "--yes"
        );

        Assert.Equal("2", await site.Primary.ScalarAsync("SELECT COUNT(*) FROM host", "cattle", Cancellation));
    }

    [Fact]
    public async Task A_Galera_node_covers_no_time_while_it_is_outside_the_primary_component()
    {
        var variables = new Dictionary<string, string> { ["binlog_format"] = "ROW" };
        await using var galera = await GaleraCluster.StartAsync(new() { Variables = variables }, Cancellation);
        var (writer, node) = (galera.Nodes[0], galera.Nodes[2]);
        await writer.ExecuteAsync(
            "CREATE DATABASE cattle; CREATE TABLE cattle.host (id INT PRIMARY KEY)",
            null,
            Cancellation
        );
        await galera.AwaitAllSyncedAsync(Cancellation);
        await using var follower = FollowerOf(node, node.Root);
        await follower.BackUpAsync();
        follower.Follow();
        await follower.CaughtUpAsync();
        Assert.Null(follower.Newest.Replica);

        await node.ExecuteAsync("SET GLOBAL wsrep_provider_options = 'gmcast.isolate=1'", null, Cancellation);
        var cut = Now;
        await writer.ExecuteAsync("INSERT INTO host VALUES (1)", "cattle", Cancellation);
        var moment = await LaterMomentAsync(follower);
        await writer.ExecuteAsync("INSERT INTO host VALUES (2)", "cattle", Cancellation);

        Assert.True(follower.Newest.Until <= cut);
        Assert.NotNull(follower.Newest.Replica!.Problem);
        await node.ExecuteAsync("SET GLOBAL wsrep_provider_options = 'gmcast.isolate=0'", null, Cancellation);
        await follower.CaughtUpAsync();
        await using var target = await StartServerAsync(MariaDb);
        await RestoreAsync(follower, target, 0, RestoreMoment.Text(moment));
        Assert.Equal("1", await target.ScalarAsync("SELECT COUNT(*) FROM copy.host", null, Cancellation));
    }

    private static DateTimeOffset Rounded(DateTimeOffset time) =>
        DateTimeOffset.FromUnixTimeMilliseconds(time.ToUnixTimeMilliseconds());
}
