using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests.Logs;

/// <summary>What a restore to a moment says about the changes that the log does not carry, and about those that it discards.</summary>
[Slow]
public sealed class LogLimitTests(SharedApiServer servers) : LogSite(servers)
{
    [Fact]
    public async Task Settings_and_unlogged_tables_are_named_only_for_the_moments_that_had_them()
    {
        await using var server = await StartFollowedAsync();
        await SqlAsync(server, "INSERT INTO item VALUES (1)");
        var plain = await CatchUpAsync();
        await SqlAsync(server, "ALTER SYSTEM SET work_mem = '7MB'; CREATE UNLOGGED TABLE carts AS SELECT 1 AS id");
        var changed = await CatchUpAsync();
        await SqlAsync(server, string.Concat(Enumerable.Repeat("INSERT INTO item VALUES (2);", 7)));
        await CatchUpAsync();
        await KillServiceAsync();
        await server.KillAsync();

        var plan = await Fixture.RunAsync(
            0,
            $"dr-restore plan latest --at {changed} --inventory inventory.yaml --only volumes"
        );
        var later = await Fixture.RunAsync(3, RestoreAt(changed));
        var earlier = await Fixture.RunAsync(0, RestoreAt(plain));

        Assert.Contains("discards at least 7 later transactions", plan.Out, StringComparison.Ordinal);
        Assert.Contains("ALTER SYSTEM", $"{plan}", StringComparison.Ordinal);
        Assert.Equal(
            [$"volumes.limit {Fixture.Space}/data:/pg unlogged tables", $"volumes.limit {Fixture.Space}/data:/pg"],
            VolumeFixture.Codes(later.Json)
        );
        Assert.Contains("postgres.public.carts", later.Out, StringComparison.Ordinal);
        Assert.Empty(VolumeFixture.Codes(earlier.Json));
    }
}
