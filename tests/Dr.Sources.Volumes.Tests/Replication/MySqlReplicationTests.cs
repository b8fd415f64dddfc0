using System.Text.Json.Nodes;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests.Replication;

[Slow]
public sealed class MySqlReplicationTests(SharedApiServer api) : IAsyncLifetime
{
    private const string MariaDb = MySqlServers.MariaDb;
    private const string WithGtids = "MASTER_USE_GTID=slave_pos";

    private VolumeFixture _lab = null!;

    public async ValueTask InitializeAsync() => _lab = await VolumeFixture.StartAsync(api);

    [Fact]
    public async Task Two_busy_MariaDB_pairs_with_the_same_ids_follow_again_with_and_without_GTIDs()
    {
        await using var servers = await MySqlServers.CreateAsync(
            _lab,
            "dr-test/mariadb:11.8",
            "",
            "--replicate-wild-ignore-table=private.%",
            "--server-id=2",
            "--server-id=1 --log-bin=/srv/db-3/logs/binlog"
        );
        await servers.FollowAsync(1, 0, WithGtids);
        await servers.FollowAsync(2, 3, "MASTER_USE_GTID=no");
        await servers.QueryAsync(0, "CREATE DATABASE private");
        await servers.LoadAsync(0, 1);
        await servers.LoadAsync(3, 2);

        // The second backup is of restored servers, which are idle.
        for (var round = 0; round < 2; round++)
        {
            await _lab.BackUpAsync();
            await servers.RestoreAsync(0);

            await servers.AssertFollowAsync(0, 1);
            await servers.AssertFollowAsync(3, 2);
        }

        Assert.Equal("", await servers.QueryAsync(1, "SHOW DATABASES LIKE 'private'"));
    }

    [Theory]
    [InlineData("", 0)]
    [InlineData("--gtid-mode=ON --enforce-gtid-consistency", 1)]
    public async Task A_busy_MySQL_pair_follows_again_and_keeps_its_UUIDs(string options, int autoPosition)
    {
        await using var servers = await MySqlServers.CreateAsync(_lab, MySqlServers.MySql, options, options);
        await servers.FollowAsync(1, 0, $"MASTER_AUTO_POSITION={autoPosition}");
        await servers.LoadAsync(0, 1);
        var uuid = await servers.QueryAsync(1, "SELECT @@server_uuid");

        for (var round = 0; round < 2; round++)
        {
            await _lab.BackUpAsync();
            await servers.RestoreAsync(0);

            await servers.AssertFollowAsync(0, 1);
            // In the second backup, the replica is beyond the last transaction of InnoDB.
            await servers.QueryAsync(0, "FLUSH BINARY LOGS; FLUSH PRIVILEGES");
        }

        Assert.Equal(uuid, await servers.QueryAsync(1, "SELECT @@server_uuid"));
    }

    [Fact]
    public async Task MariaDB_replicas_that_were_disconnected_or_shut_down_catch_up()
    {
        await using var servers = await MySqlServers.CreateAsync(_lab, MariaDb, "", "", "");
        await servers.FollowAsync(1, 0, WithGtids);
        await servers.FollowAsync(2, 0, "MASTER_USE_GTID=no");
        await servers.LoadAsync(0, 1, 2);
        await servers.QueryAsync(1, "STOP SLAVE");
        await servers.QueryAsync(2, "SHUTDOWN");
        await servers.Container.UntilAsync("! ls /srv/db-2/db/*.pid");

        await _lab.BackUpAsync();
        var report = await servers.RestoreAsync(3);

        Assert.Contains("db-2 was stopped during the backup", report, StringComparison.Ordinal);
        await servers.AssertFollowAsync(0, 1, 2);
    }

    [Fact]
    public async Task A_MariaDB_replica_whose_logs_were_purged_is_a_warning_with_steps_that_work()
    {
        await using var servers = await MySqlServers.CreateAsync(_lab, MariaDb, "", "");
        await servers.FollowAsync(1, 0, WithGtids);
        await servers.LoadAsync(0, 1);
        await servers.QueryAsync(1, "STOP SLAVE");
        await servers.Container.UntilAsync(
            $"{servers.Client(0)} -e \"FLUSH LOGS; PURGE BINARY LOGS TO 'binlog.000003'\"; ! ls /srv/db-0/db/binlog.000002"
        );
        await _lab.BackUpAsync();

        var findings = JsonNode.Parse(await servers.RestoreAsync(3))!["findings"]!.AsArray();

        var warning = Assert.Single(findings, finding => $"{finding}".Contains("has purged", StringComparison.Ordinal));
        var commands = $"{warning!["hint"]}"
            .Replace("'HOST'", "'127.0.0.1', MASTER_PORT=3300", StringComparison.Ordinal)
            .Replace("'USER'", "'root'", StringComparison.Ordinal)
            .Replace("'PASSWORD'", "''", StringComparison.Ordinal)
            .Replace("all.sql", "/tmp/all.sql", StringComparison.Ordinal)
            .Split('`');
        Assert.Equal("dr-service backup", commands[1]);
        await servers.Container.RunAsync($"{commands[3]} -uroot -S /tmp/socket0");
        await servers.QueryAsync(1, $"DROP DATABASE shop; {commands[5]}");
        await servers.QueryAsync(1, commands[7]);
        await servers.AssertFollowAsync(0, 1);
    }

    [Fact]
    public async Task A_single_MariaDB_keeps_its_transaction_ids_without_its_logs()
    {
        await using var servers = await MySqlServers.CreateAsync(_lab, MariaDb, "--log-bin=/srv/db-0/logs/binlog");
        await servers.LoadAsync(0);

        await _lab.BackUpAsync();
        await servers.RestoreAsync(0);

        Assert.Equal(
            await servers.QueryAsync(0, "SELECT CONCAT('0-1-', COUNT(*) + 2) FROM shop.orders"),
            await servers.QueryAsync(0, "SELECT @@gtid_binlog_pos")
        );
    }

    public ValueTask DisposeAsync()
    {
        _lab.Dispose();
        return ValueTask.CompletedTask;
    }
}
