using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests;

public sealed class CopyTests(SharedApiServer servers)
{
    [Fact]
    public async Task A_volume_restores_from_a_pruned_copy_and_a_new_repository_is_not_mixed_into_it()
    {
        using var lab = await VolumeLab.StartAsync(servers);
        lab.AddCopy();
        await lab.AddAsync("data");
        await lab.BackUpAsync();
        await lab.RunAsync(0, "dr-service copy production");
        lab.Change("data");
        var (point, digest) = (await lab.BackUpAsync(), await lab.DigestAsync("data"));
        await lab.RunAsync(0, "dr-service copy production");

        // What the primary still has stays in the copy, or the next run would send it again.
        await lab.RunAsync(0, "dr-service prune production --store far");
        var again = await lab.RunAsync(0, "dr-service copy production --json");
        Assert.InRange((long)again.Json["stores"]![0]!["bytes"]!, 0, 10_000);

        Directory.Delete(lab.PathOf("store/dr"), recursive: true);
        await lab.RunAsync(0, "dr-service prune production --store far");
        Assert.Single(Directory.GetFiles(lab.PathOf("far/production/volumes/snapshots")));
        lab.Change("data");
        await lab.BackUpAsync();
        var mixed = await lab.RunAsync(4, "dr-service copy production --json");
        Assert.Equal("copy.differs", (string?)mixed.Json["stores"]![0]!["findings"]![0]!["code"]);
        Assert.Single(Directory.GetFiles(lab.PathOf("far/production/volumes/snapshots")));

        await lab.RestoreAsync(0, "data", $"{point} --store far");
        Assert.Equal(digest, await lab.DigestAsync("data"));
    }
}
