using Dr.Errors;
using Dr.Findings;
using Dr.Protection;
using Dr.Sources.Volumes.Tests.Databases;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests.Rollbacks;

/// <summary>A volume lacks the space for a second copy of what differs.</summary>
[Slow]
public sealed class FullVolumeTests(SharedApiServer servers) : RollbackSite(servers)
{
    private const string Rewrite = "for file in a b c d; do head -c 11M /dev/urandom >data/$file; done";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task It_is_set_back_also_with_no_free_byte_and_undone_if_that_fits(bool isFilledUp)
    {
        await using var disk = await LoopDisk.MountAsync(Fixture, "data", "64M");
        await Fixture.ShellAsync($"echo good >data/text; {Rewrite}");
        await Fixture.BackUpAsync();
        var good = await ContentAsync();
        await Fixture.ShellAsync(
            $"echo bad >data/text; {Rewrite}; {(isFilledUp ? "! cat /dev/urandom >data/log" : "")}"
        );
        var bad = await ContentAsync();
        await Fixture.UseAsync("data");
        App.Stop = async () =>
        {
            await Fixture.ShellAsync(
                isFilledUp
                    ? "true"
                    : "grep good data/.dr-restore-*/changes/data/text; fallocate -l 4M data/x; rm data/x"
            );
            await Fixture.DeleteAsync("pod/user");
        };

        var plan = await Fixture.RunAsync(0, "dr-restore plan latest --inventory inventory.yaml");
        await RollBackAsync(0);

        Assert.Matches(@"the\s+rest\s+is\s+written\s+in\s+place(?s:.*)downtime", plan.Out);
        Assert.Equal(good, await ContentAsync());

        // The stage would not fit beside those files.
        await UndoAsync(isFilledUp ? 1 : 0);
        Assert.Equal(isFilledUp ? good : bad, await ContentAsync());
    }

    [Fact]
    public async Task Nothing_is_stopped_if_the_data_to_write_in_place_is_damaged()
    {
        await using var disk = await LoopDisk.MountAsync(Fixture, "data", "64M");
        await Fixture.ShellAsync(Rewrite);
        await Fixture.BackUpAsync();
        var pack = Fixture.Packs().MaxBy(pack => pack.Value).Key;
        await Fixture.ShellAsync(
            $"{Rewrite}; head -c 4M /dev/zero | dd of={Fixture.Stored}/data/{pack[..2]}/{pack} seek=4096 conv=notrunc"
        );
        var bad = await ContentAsync();
        await Fixture.UseAsync("data");
        App.Stop = () => throw new InvalidOperationException("it was stopped");

        await AssertRefusedAsync((int)ErrorCode.Damaged, "their backup is damaged");

        Assert.Equal(bad, await ContentAsync());
        Assert.Empty(await Fixture.ShellAsync("find data -name '.dr-*'"));
    }

    [Fact]
    public async Task A_run_that_fails_while_it_writes_leaves_no_mix_and_is_resumed()
    {
        await using var disk = await LoopDisk.MountAsync(Fixture, "data", "64M");
        await Fixture.ShellAsync(Rewrite);
        await Fixture.BackUpAsync();
        var good = await ContentAsync();
        await Fixture.ShellAsync(Rewrite);
        App.Stop = () => Fixture.ShellAsync("chattr +a data/d");

        await AssertRefusedAsync(1, "step volumes/patch");
        await Fixture.RunAsync(3, "dr-service backup production");
        var status = await Fixture.RunAsync(3, $"dr-restore status -n {Fixture.Space} --json");
        await Fixture.ShellAsync("chattr -a data/d");
        App.Stop = () => Task.CompletedTask;
        await ResumeAsync(0);

        Assert.Contains(Codes.Run.Interrupted, status.Out, StringComparison.Ordinal);
        Assert.True(RollbackRecords.In(Fixture.PathOf("state")).List(ClusterName.Parse("production"))[0].IsResumed);
        Assert.Equal(good, await ContentAsync());
    }

    [Theory]
    [InlineData(true, "echo bad | tee data/text data/stuck")]
    [InlineData(false, "echo bad | tee data/text data/stuck")]
    [InlineData(true, "rm data/file*; echo bad | tee data/text data/stuck")]
    public async Task The_former_files_outlast_the_retention_while_the_run_is_unfinished(bool isMounted, string mistake)
    {
        await using var disk = isMounted ? await LoopDisk.MountAsync(Fixture, "data", "64M") : null;
        await Fixture.ShellAsync(
            "echo good | tee data/text data/stuck; for n in $(seq 200); do head -c 64K /dev/urandom >data/file$n; done"
        );
        await Fixture.BackUpAsync();
        await Fixture.ShellAsync($"{mistake}; chattr +i data/stuck");
        var bad = await ContentAsync();
        await AssertRefusedAsync(1, "step volumes/patch");
        await Fixture.ShellAsync("find . -name stuck -type f -exec chattr -i {} +");

        Fixture.Programs.Reconfigure("daily: 0", "hourly: 0, daily: 0");
        await Fixture.RunAsync(3, "dr-service backup production");
        await Fixture.RunAsync(3, "dr-service backup production");
        await Fixture.RunAsync(0, "dr-service prune production");
        await UndoAsync(0);

        Assert.Equal(bad, await ContentAsync());
    }

    [Fact]
    public async Task Nothing_is_stopped_if_the_volume_is_read_only()
    {
        await using var disk = await LoopDisk.MountAsync(Fixture, "data", "64M");
        await Fixture.ShellAsync(Rewrite);
        await Fixture.BackUpAsync();
        await Fixture.ShellAsync("touch data/later; mount -o remount,ro data");
        await Fixture.UseAsync("data");
        App.Stop = () => throw new InvalidOperationException("it was stopped");

        await AssertRefusedAsync(1, "not mounted read-only");
    }

    [Fact]
    public async Task Files_that_are_right_are_not_written_and_one_that_the_disk_has_changed_is()
    {
        await using var disk = await LoopDisk.MountAsync(Fixture, "data", "64M");
        await Fixture.ShellAsync($"echo a-good-text >data/text; {Rewrite}");
        await Fixture.BackUpAsync();
        var good = await ContentAsync();
        var inodes = await Fixture.ShellAsync("stat -c '%i %w' data/?");

        // No time of the file shows this change.
        await Fixture.ShellAsync(
            "umount data; printf a-rotten | dd of=data.img bs=1 conv=notrunc seek=$(grep -abo a-good-text data.img | cut -d : -f 1); mount -o loop data.img data; grep rotten data/text"
        );
        await RollBackAsync(0);

        Assert.Equal(good, await ContentAsync());
        Assert.Equal(inodes, await Fixture.ShellAsync("stat -c '%i %w' data/?"));
    }

    [Fact]
    public async Task The_stage_of_an_abandoned_run_is_listed_and_the_next_run_removes_it()
    {
        const string Stage = ".dr-restore-run-20261122T031000Z-7f3a9c-data";
        await Fixture.ShellAsync($"mkdir {Stage}; touch {Stage}/placing; touch -d '2 days ago' {Stage}");
        await Fixture.BackUpAsync();

        var status = await Fixture.RunAsync(3, "dr-restore status --json");
        await RollBackAsync(0);

        Assert.Contains(Stage, $"{status.Json}", StringComparison.Ordinal);
        Assert.Empty(await Fixture.ShellAsync("find . -name '.dr-restore-*'; find state/runs -name cache"));
    }

    private Task<string> ContentAsync() => Fixture.ShellAsync("find data -type f -exec sha256sum {} + | sort");
}
