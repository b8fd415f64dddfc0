using System.Diagnostics;
using Dr.Testing;
using Dr.Testing.Servers;
using static Dr.Sources.Volumes.Tests.Databases.Applications;

namespace Dr.Sources.Volumes.Tests.Databases;

[Slow]
public sealed class HungMountTests(SharedApiServer servers)
{
    [Fact]
    public async Task A_mount_that_hangs_costs_neither_another_volume_nor_the_consistency_of_its_database()
    {
        using var lab = await VolumeFixture.StartAsync(servers);
        await lab.AddAsync("data");
        await using var server = await StartPostgresAsync(lab, ["data"]);
        await lab.ShellAsync("mkdir behind mount");
        await lab.AddAsync("archive", source: $"local: {{path: {lab.PathOf("mount/archive")}}}");
        using var fileServer = Process.Start("bindfs", ["-f", lab.PathOf("behind"), lab.PathOf("mount")]);
        try
        {
            await lab.ShellAsync("timeout 60 sh -c 'until mountpoint -q mount; do sleep 0.1; done'");
            Signals.Send(fileServer.Id, Signals.Stop);

            var backup = await lab.RunAsync(3, "dr-service backup production --json");

            Assert.Equal([$"volumes.not-captured {lab.Space}/archive"], VolumeFixture.Codes(backup.Json));
            Assert.Equal(["data database", "PostgreSQL pg database"], await ConsistencyAsync(lab));
        }
        finally
        {
            fileServer.Kill();
            await lab.ShellAsync("umount -l mount");
        }
    }
}
