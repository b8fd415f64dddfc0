using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests;

public sealed class LostDataTests(SharedApiServer servers)
{
    [Fact]
    public async Task A_point_is_suspect_in_a_store_that_lacks_any_file_of_the_repository()
    {
        using var lab = await VolumeLab.StartAsync(servers);
        await lab.AddAsync("data");
        await lab.BackUpAsync();
        var listed = await lab.RunAsync(0, "dr-restore list --json");
        var files = Directory
            .GetFiles(lab.Stored, "*", SearchOption.AllDirectories)
            .Where(file => Path.GetExtension(file) != ".packs")
            .ToList();

        Assert.InRange((long)listed.Json["points"]![0]!["size"]!, 1 << 20, 2 << 20);
        Assert.Equal(6, files.Count);
        foreach (var file in files)
        {
            File.Move(file, lab.PathOf("aside"));
            Assert.Equal("suspect", await lab.StatesAsync());
            await lab.RunAsync(4, "dr-restore verify latest");
            File.Move(lab.PathOf("aside"), file);
        }
        Assert.Equal("stored", await lab.StatesAsync());
    }

    [Fact, Slow]
    public async Task An_older_copy_survives_the_loss_of_the_newest_pack_or_snapshot()
    {
        using var lab = await VolumeLab.StartAsync(servers);
        await lab.AddAsync("data");
        var captured = await lab.DigestAsync("data");
        await lab.BackUpAsync();
        await lab.ShellAsync("touch first");
        lab.Change("data");
        await lab.BackUpAsync();
        var pack = await lab.ShellAsync($"find {lab.Stored}/data -type f -size +500k -newer first");

        File.Move(pack, lab.PathOf("aside"));
        Assert.Empty((await lab.RunAsync(3, "dr-service prune production --json")).Json["removed"]!.AsArray());
        File.Move(lab.PathOf("aside"), pack);
        await lab.ShellAsync($"find {lab.Stored}/snapshots -type f -newer first -delete; rm data/*");
        await lab.RunAsync(3, "dr-service backup production");
        await lab.RestoreAsync(3, "data");

        Assert.Equal(captured, await lab.DigestAsync("data"));
    }

    [Fact, Slow]
    public async Task A_pack_that_the_primary_lost_does_not_spoil_the_older_points_of_a_copy()
    {
        using var lab = await VolumeLab.StartAsync(servers);
        lab.AddCopy();
        await lab.AddAsync("data");
        await lab.BackUpAsync();
        await lab.RunAsync(0, "dr-service prove production");
        await lab.RunAsync(0, "dr-service copy production");
        lab.Change("data");
        await lab.BackUpAsync();
        await lab.RunAsync(0, "dr-service prove production");
        await lab.ShellAsync($"find {lab.Stored}/data -type f -size +500k -delete");

        await lab.RunAsync(4, "dr-service copy production");
        var primary = await lab.RunAsync(0, "dr-restore list --json");
        var backup = await lab.RunAsync(4, "dr-service backup production --json");

        Assert.Equal("suspect proven", await lab.StatesAsync("--store far"));
        Assert.NotNull(primary.Json["copies"]![0]!["problem"]);
        Assert.Equal(["volumes.damaged volumes"], VolumeLab.Codes(backup.Json));
        await lab.RestoreAsync(0, "data", "latest-proven --store far");
    }

    [Fact, Slow]
    public async Task A_lost_repository_is_refilled_from_a_copy_or_replaced_on_request()
    {
        using var lab = await VolumeLab.StartAsync(servers);
        lab.AddCopy();
        await lab.AddAsync("data");
        var point = await lab.BackUpAsync();
        await lab.RunAsync(0, $"dr-service hold production {point} --because audit");
        await lab.RunAsync(0, "dr-service copy production");
        Directory.Delete(lab.Stored, recursive: true);

        await lab.RunAsync(4, "dr-service backup production");
        await lab.RunAsync(0, "dr-service copy production --from far");
        await lab.RunAsync(0, "dr-restore verify latest --depth opened");
        Directory.Delete(lab.Stored, recursive: true);
        var backup = await lab.RunAsync(3, "dr-service backup production --accept volumes --json");
        await lab.RunAsync(0, "dr-service prune production");

        Assert.Equal(["volumes.snapshots-lost volumes"], VolumeLab.Codes(backup.Json));
        Assert.Equal("stored suspect", await lab.StatesAsync());
    }

    [Fact, Slow]
    public async Task A_restore_continues_after_a_prune_has_repacked_its_data()
    {
        using var folder = TestFolder.Create("restic");
        using var lab = await VolumeLab.StartAsync(servers, folder.Path);
        // restic creates its target after it has read the index. The download limit keeps it busy until it is stopped.
        await lab.ShellAsync(
            $"""
            cat >{folder.File("restic")} <<'END'
            #!/bin/sh
            case "$*" in *' restore '*) [ -e {lab.PathOf(
                "pid"
            )} ] || set -- "$@" --limit-download 2000 -o rest.connections=2; echo $$ >>{lab.PathOf("pid")} ;; esac
            RESTIC_PACK_SIZE=4 exec {StockTools.Restic} "$@"
            END
            chmod +x {folder.File("restic")}
            """
        );
        await lab.AddAsync("data");
        await lab.ShellAsync("for i in $(seq 10 89); do head -c 500000 /dev/urandom >data/$i; done");
        await lab.BackUpAsync();
        await lab.ShellAsync("rm data/?[02468]");
        var captured = await lab.DigestAsync("data");
        await lab.BackUpAsync();
        lab.Change("data");

        var restore = lab.RestoreAsync(0, "data");
        await lab.ShellAsync("until compgen -G '.dr-restore-*/files'; do sleep 0.05; done; kill -STOP $(<pid)");
        await lab.RunAsync(0, "dr-service prune production");
        await lab.ShellAsync("kill -CONT $(<pid)");
        await restore;

        Assert.Equal("2", await lab.ShellAsync("wc -l <pid"));
        Assert.Equal(captured, await lab.DigestAsync("data"));
    }
}
