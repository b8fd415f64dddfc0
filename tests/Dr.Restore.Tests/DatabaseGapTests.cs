using Dr.Segments;
using Dr.Testing;
using static Dr.Restore.Tests.FollowedDatabase;

namespace Dr.Restore.Tests;

/// <summary>A chain ends where the binary log no longer determines the data.</summary>
public sealed class DatabaseGapTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(MariaDb)]
    [InlineData(MySql, Traits = [Tier.Name, Tier.Slow])]
    [InlineData(OlderMySql, Traits = [Tier.Name, Tier.Slow])]
    public async Task A_server_restart_is_a_gap_and_a_reconnection_or_log_rotation_is_not(string product)
    {
        await using var database = await StartAsync(product);
        var follower = database.Follower;
        await database.ExecuteAsync("FLUSH BINARY LOGS; INSERT INTO host VALUES (2)");
        Assert.Null(await follower.StopAtEndAsync());
        follower.Follow();
        Assert.Null(await follower.StopAtEndAsync());

        await database.Server.RestartAsync(Cancellation);

        follower.Follow();
        Assert.Contains("restarted", await follower.StopAtEndAsync(), StringComparison.Ordinal);
        await follower.BackUpAsync();
        follower.Follow();
        Assert.Null(await follower.StopAtEndAsync());
    }

    [Theory, Slow]
    [InlineData(MariaDb, "RESET MASTER")]
    [InlineData(MySql, "RESET BINARY LOGS AND GTIDS")]
    // With a fixed timestamp the new file has the same header, as it has after a virtual machine is reverted.
    [InlineData(MariaDb, "SET timestamp = 1700000000; RESET MASTER")]
    public async Task Another_log_that_ends_at_the_same_offset_is_a_gap(string product, string reset)
    {
        await using var database = await StartAsync(product);
        var follower = database.Follower;
        await follower.StopAtEndAsync();
        await database.ExecuteAsync(reset);
        follower.Follow();
        Assert.NotNull(await follower.StopAtEndAsync());
        await follower.BackUpAsync();
        await database.ExecuteAsync("INSERT INTO host VALUES (2)");
        follower.Follow();
        Assert.Null(await follower.StopAtEndAsync());

        await database.ExecuteAsync($"{reset}; INSERT INTO host VALUES (3)");

        follower.Follow();
        Assert.Contains("replaced", await follower.StopAtEndAsync(), StringComparison.Ordinal);
    }

    [Fact, Slow]
    public async Task A_new_column_with_a_random_default_is_a_gap()
    {
        await using var database = await StartAsync(MariaDb);
        var before = await database.Follower.CaughtUpAsync();

        await database.ExecuteAsync("ALTER TABLE host ADD public_id CHAR(36) NOT NULL DEFAULT UUID()");

        var after = RestoreMoment.Text(TimeProvider.System.GetUtcNow());
        Assert.Contains("non-deterministic", await database.Follower.StopAtEndAsync(), StringComparison.Ordinal);
        await database.Follower.RestoreAsync(0, "fetch", "latest", "--at", before, "--to", "before");
        await database.Follower.RestoreAsync(10, "fetch", "latest", "--at", after, "--to", "after");
    }
}
