using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests.Moments;

[Slow]
public sealed class AbandonedFreezeTests(SharedApiServer servers)
{
    // The tests of dr-node show that it leaves such a record when it ends the freeze of a killed session.
    [Fact]
    public async Task The_next_backup_of_the_namespace_reports_it_once()
    {
        using var lab = await VolumeFixture.StartAsync(servers);
        await lab.AddAsync("data");
        await lab.ShellAsync($"mkdir -p -m 700 /run/dr-node; touch /run/dr-node/{lab.Space}.1-1.thawed");

        var backup = await lab.RunAsync(3, "dr-service backup production --json");

        Assert.Equal([$"volumes.hook-failed {lab.Space}"], VolumeFixture.Codes(backup.Json));
        await lab.BackUpAsync();
    }
}
