using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests;

[Slow]
public sealed class InterruptedTransferTests(SharedApiServer servers)
{
    [Fact]
    public async Task A_resume_does_not_report_files_whose_disk_is_no_longer_mounted()
    {
        using var lab = await VolumeFixture.StartAsync(servers);
        await lab.AddAsync("data");
        await lab.BackUpAsync();
        await lab.ShellAsync("mount -t tmpfs disk data");
        string resume;
        try
        {
            resume = $"dr-restore resume {(await lab.RestoreAsync(0, "data")).Json["run"]}";
            await lab.RunAsync(0, resume);
        }
        finally
        {
            await lab.ShellAsync("umount data");
        }

        Assert.Contains("mount the disk", $"{await lab.RunAsync(1, resume)}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_new_run_fetches_only_what_an_interrupted_one_lacks_and_keeps_nothing_else_of_it()
    {
        using var lab = await VolumeFixture.StartAsync(servers);
        await lab.AddAsync("data");
        await lab.BackUpAsync();
        var first = lab.Packs().MaxBy(pack => pack.Value).Key;
        await lab.ShellAsync("echo same | tee data/a data/b data/c");
        await lab.BackUpAsync();
        var captured = await lab.DigestAsync("data");
        await lab.ShellAsync(
            $"""
            dd if=/dev/zero of={lab.Stored}/data/{first[..2]}/{first} bs=64 seek=9 count=1 conv=notrunc
            mkdir -p .dr-restore-run-20270101T000000Z-000000-data/files
            mv data .dr-restore-*/files
            cd .dr-restore-*/files/data
            ln -f a b; echo torn >c; touch other
            """
        );

        await lab.RestoreAsync(0, "data");

        Assert.Equal(captured, await lab.DigestAsync("data"));
        Assert.Empty(Directory.GetDirectories(lab.Programs.Folder, ".dr-restore-*"));
    }
}
