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
        await lab.RunAsync(0, "dr-service backup production --accept store");
        var mixed = await lab.RunAsync(4, "dr-service copy production --json");
        Assert.Equal("copy.differs", (string?)mixed.Json["stores"]![0]!["findings"]![0]!["code"]);
        Assert.Single(Directory.GetFiles(lab.PathOf("far/production/volumes/snapshots")));

        await lab.RestoreAsync(0, "data", $"{point} --store far");
        Assert.Equal(digest, await lab.DigestAsync("data"));

        var orphan = Path.GetFileName(
            Assert.Single(Directory.GetDirectories(lab.PathOf("store/dr/production/points")))
        );
        Directory.Delete(lab.PathOf("store/dr"), recursive: true);
        var incomplete = await lab.RunAsync(4, "dr-service copy production --json");
        Assert.EndsWith(
            $"delete the folder production/points/{orphan} in the store far",
            (string?)incomplete.Json["stores"]![0]!["findings"]![0]!["hint"],
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task A_source_that_shrinks_while_the_primary_is_lost_is_compared_with_the_copy_until_it_is_accepted()
    {
        using var lab = await VolumeLab.StartAsync(servers);
        lab.AddCopy();
        await lab.AddAsync("data");
        await lab.ShellAsync("touch data/file{1..100}");
        var good = await lab.BackUpAsync();
        await lab.RunAsync(0, "dr-service copy production");
        await lab.ShellAsync("rm -r store/dr/production/points state data/file*");

        var shrunk = await lab.RunAsync(3, "dr-service backup production --json");
        await lab.RunAsync(3, $"dr-service backup production --accept volumes:{lab.Space}/mistyped");
        await lab.RunAsync(0, "dr-service copy production");
        await lab.RunAsync(0, "dr-service prune production --store far");

        Assert.Equal(["point.shrunk volumes"], VolumeLab.Codes(shrunk.Json));
        Assert.True(File.Exists(lab.PathOf($"far/production/points/{good}/manifest.json")));
        await lab.RunAsync(0, "dr-service backup production --accept volumes");
    }
}
