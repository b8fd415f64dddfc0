using Dr.Sources.Volumes.Proving;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests.Databases;

/// <summary>What <c>status</c> reports about databases that a proof has only read.</summary>
public sealed class UncheckedDatabaseTests(SharedApiServer servers)
{
    [Fact, Slow]
    public async Task A_supported_database_warns_from_its_first_proof_until_it_is_ignored()
    {
        using var lab = await VolumeFixture.StartAsync(servers);
        await lab.AddAsync("data");
        await lab.ShellAsync("mkdir data/cache; echo x >data/cache/MANIFEST-000000");
        await lab.BackUpAsync();
        await lab.ProveAsync(0);
        await lab.ShellAsync("mkdir -p data/pg/global; echo 99 | tee data/pg/PG_VERSION >data/pg/global/pg_control");
        await lab.BackUpAsync();
        await lab.RunAsync(0, "dr-service status");
        Assert.Matches(
            @"LevelDB, [^;]*; Dr has no check for LevelDB",
            (await lab.RunAsync(3, $"dr-service status -n {lab.Space} --all")).Out
        );

        await lab.ProveAsync(0);

        var first = (await lab.RunAsync(3, "dr-service status --json")).Json["clusters"]![0]!;
        Assert.Equal([$"proof.database-unchecked {lab.Space}/data:/pg"], VolumeFixture.Codes(first));
        Assert.Contains("postgresql-99", $"{first["findings"]![0]!["hint"]}", StringComparison.Ordinal);

        await lab.ProveAsync(0);
        var second = (await lab.RunAsync(3, "dr-service status --json")).Json["clusters"]![0]!;
        Assert.Equal(
            $"{first["databases"]![0]!["notChecked"]!["since"]}",
            $"{second["databases"]![0]!["notChecked"]!["since"]}"
        );

        lab.Configure($"ignoreDatabases: [{{namespace: {lab.Space}}}]");
        await lab.BackUpAsync();
        await lab.ProveAsync(0);
        await lab.RunAsync(0, "dr-service status");
    }

    [Theory]
    [InlineData(0, 1, false, true)]
    [InlineData(0, 50, false, false)]
    [InlineData(5, 1, false, false)]
    [InlineData(5, 50, true, true)]
    public void An_interrupted_check_only_waits_if_a_later_turn_has_more_time(
        long gibibytes,
        int minutes,
        bool isAfterLarge,
        bool waits
    ) =>
        Assert.Equal(
            waits,
            DatabaseProof
                .TimedOut(gibibytes << 30, TimeSpan.FromMinutes(minutes), TimeSpan.FromHours(1), isAfterLarge)
                .IsWaiting
        );
}
