using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests;

public sealed class LostDataTests(SharedApiServer servers)
{
    [Fact]
    public async Task A_point_is_suspect_in_a_store_that_lacks_any_file_of_the_repository()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        await fixture.AddAsync("data");
        await fixture.BackUpAsync();
        var listed = await fixture.RunAsync(0, "dr-restore list --json");
        var files = Directory
            .GetFiles(fixture.Stored, "*", SearchOption.AllDirectories)
            .Where(file => Path.GetExtension(file) != ".packs")
            .ToList();

        Assert.InRange((long)listed.Json["points"]![0]!["size"]!, 1 << 20, 2 << 20);
        Assert.Equal(6, files.Count);
        foreach (var file in files)
        {
            File.Move(file, fixture.PathOf("aside"));
            Assert.Equal("suspect", await fixture.StatesAsync());
            await fixture.RunAsync(4, "dr-restore verify latest");
            File.Move(fixture.PathOf("aside"), file);
        }
        Assert.Equal("stored", await fixture.StatesAsync());
    }

    [Fact, Slow]
    public async Task An_older_copy_survives_the_loss_of_the_newest_pack_or_snapshot()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        await fixture.AddAsync("data");
        var captured = await fixture.DigestAsync("data");
        await fixture.BackUpAsync();
        await fixture.ShellAsync("touch first");
        fixture.Change("data");
        await fixture.BackUpAsync();
        var pack = await fixture.ShellAsync($"find {fixture.Stored}/data -type f -size +500k -newer first");

        File.Move(pack, fixture.PathOf("aside"));
        Assert.Empty((await fixture.RunAsync(3, "dr-service prune production --json")).Json["removed"]!.AsArray());
        File.Move(fixture.PathOf("aside"), pack);
        await fixture.ShellAsync($"find {fixture.Stored}/snapshots -type f -newer first -delete; rm data/*");
        var backup = await fixture.RunAsync(3, "dr-service backup production --json");
        var warning = backup.Json["findings"]!.AsArray().Single(finding => $"{finding!["code"]}" == "volumes.shrunk")!;
        await fixture.FollowHintAsync(3, warning);

        Assert.Equal(captured, await fixture.DigestAsync("data"));
    }

    [Fact, Slow]
    public async Task A_pack_that_the_primary_lost_does_not_spoil_the_older_points_of_a_copy()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        fixture.AddCopy();
        await fixture.AddAsync("data");
        await fixture.BackUpAsync();
        await fixture.RunAsync(0, "dr-service prove production");
        await fixture.RunAsync(0, "dr-service copy production");
        fixture.Change("data");
        await fixture.BackUpAsync();
        await fixture.RunAsync(0, "dr-service prove production");
        await fixture.ShellAsync($"find {fixture.Stored}/data -type f -size +500k -delete");

        await fixture.RunAsync(4, "dr-service copy production");
        var primary = await fixture.RunAsync(0, "dr-restore list --json");
        var backup = await fixture.RunAsync(4, "dr-service backup production --json");

        Assert.Equal("suspect proven", await fixture.StatesAsync("--store far"));
        Assert.NotNull(primary.Json["copies"]![0]!["problem"]);
        Assert.Equal([$"volumes.damaged {fixture.Space}/*"], VolumeFixture.Codes(backup.Json));
        Assert.Equal(
            [$"{fixture.Space}/data older"],
            VolumeFixture.Rows(await fixture.RestoreAsync(3, "data", "latest-proven --store far"))
        );
    }

    [Fact, Slow]
    public async Task A_lost_repository_is_refilled_from_a_copy_or_replaced_on_request()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        fixture.AddCopy();
        await fixture.AddAsync("data");
        var point = await fixture.BackUpAsync();
        await fixture.RunAsync(0, $"dr-service hold production {point} --because audit");
        await fixture.RunAsync(0, "dr-service copy production");
        Directory.Delete(fixture.Stored, recursive: true);

        await fixture.RunAsync(4, "dr-service backup production");
        await fixture.RunAsync(0, "dr-service copy production --from far");
        await fixture.RunAsync(0, "dr-restore verify latest --depth opened");
        Directory.Delete(fixture.Stored, recursive: true);
        var backup = await fixture.RunAsync(3, "dr-service backup production --accept volumes --json");
        await fixture.RunAsync(0, "dr-service prune production");

        Assert.Equal([$"volumes.snapshots-lost {fixture.Space}/*"], VolumeFixture.Codes(backup.Json));
        Assert.Equal("stored suspect", await fixture.StatesAsync());
    }

    [Fact, Slow]
    public async Task A_restore_continues_after_a_prune_has_repacked_its_data()
    {
        using var folder = TestFolder.Create("restic");
        using var fixture = await VolumeFixture.StartAsync(servers, folder.Path);
        // restic writes its first file after it has read the index. The download limit keeps it busy until it is stopped.
        await fixture.ShellAsync(
            $"""
            cat >{folder.File("restic")} <<'END'
            #!/bin/sh
            case "$*" in *' restore '*) [ -e {fixture.PathOf(
                "pid"
            )} ] || set -- "$@" --limit-download 2000 -o rest.connections=2; echo $$ >>{fixture.PathOf("pid")} ;; esac
            RESTIC_PACK_SIZE=4 exec {StockTools.Restic} "$@"
            END
            chmod +x {folder.File("restic")}
            """
        );
        await fixture.AddAsync("data");
        await fixture.ShellAsync("for i in $(seq 10 89); do head -c 500000 /dev/urandom >data/$i; done");
        await fixture.BackUpAsync();
        await fixture.ShellAsync("rm data/?[02468]");
        var captured = await fixture.DigestAsync("data");
        await fixture.BackUpAsync();
        await fixture.ShellAsync("rm data/*");

        var restore = fixture.RestoreAsync(0, "data");
        await fixture.ShellAsync("until compgen -G '.dr-restore-*/files/*'; do sleep 0.05; done; kill -STOP $(<pid)");
        await fixture.RunAsync(0, "dr-service prune production");
        await fixture.ShellAsync("kill -CONT $(<pid)");
        await restore;

        Assert.Equal("2", await fixture.ShellAsync("wc -l <pid"));
        Assert.Equal(captured, await fixture.DigestAsync("data"));
    }
}
