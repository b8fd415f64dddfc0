using Dr.Errors;
using Dr.Findings;
using Dr.Modules.Restores;
using Dr.Sources.Volumes.Tests.Databases;
using Dr.Stores;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests.Rollbacks;

public sealed class RollbackFilesTests(SharedApiServer servers) : RollbackSite(servers)
{
    [Fact]
    public async Task Files_are_staged_beside_a_running_pod_and_the_undo_has_its_last_write()
    {
        await Fixture.BackUpAsync();
        await Fixture.ShellAsync("echo bad >data/text");
        await Fixture.UseAsync("data");
        App.Stop = async () =>
        {
            await Fixture.ShellAsync("grep good .dr-restore-*/changes/data/text; echo last >data/text");
            await Fixture.DeleteAsync("pod/user");
        };

        await Fixture.ShellAsync("rm -rf state/indexes");

        await RollBackAsync(0);
        Assert.Equal("good", await Fixture.ShellAsync("cat data/text; find state -name indexes"));
        Assert.Equal("good", await NewestAsync("data"));

        await UndoAsync(0);
        Assert.Equal("last", await Fixture.ShellAsync("cat data/text"));
    }

    [Fact, Slow]
    public async Task A_hook_that_the_mistake_has_broken_does_not_stop_it()
    {
        await Fixture.BackUpAsync();
        await Fixture.ShellAsync("echo bad >data/text");
        await Fixture.UseAsync("data");
        Fixture.Configure("hooks: [{claim: data, before: [sync]}]");
        App.Stop = () => Fixture.DeleteAsync("pod/user");

        await RollBackAsync(0);

        Assert.Equal("good", await Fixture.ShellAsync("cat data/text"));
    }

    [Fact, Slow]
    public async Task The_files_of_a_volume_without_a_claim_are_named_as_not_stored_and_not_undone()
    {
        await Fixture.BackUpAsync();
        await Fixture.ShellAsync("echo newer >data/text");
        App.Binding = ClaimBinding.Reattach;

        await RollBackAsync(0);

        await Fixture.ShellAsync("grep 'ONLY copy' state/runs/*/report.json && grep newer data.before-*/text");
        App.Claims = [];
        App.LaterClaims = ["data"];
        await UndoAsync(3);
    }

    [Fact, Slow]
    public async Task Emptied_and_deleted_directories_are_rolled_back_and_the_undo_raises_no_alarm()
    {
        await Fixture.AddAsync("gone");
        App.Claims = ["data", "gone"];
        await Fixture.BackUpAsync();
        await Fixture.ShellAsync("rm -r data/* gone");

        await RollBackAsync(0);
        await Fixture.ShellAsync("ls data/text gone/random");
        await UndoAsync(0);

        Assert.Empty(await Fixture.ShellAsync("ls data"));
        await Fixture.BackUpAsync();
    }

    [Fact, Slow]
    public async Task Only_later_claims_with_all_files_count_as_stored_and_other_claims_are_not_read()
    {
        await Fixture.AddAsync("emptied");
        await Fixture.BackUpAsync();
        await Fixture.AddAsync("later");
        await Fixture.AddAsync("down", node: "b");
        await Fixture.AddAsync("excluded");
        Fixture.Down.Add($"{Fixture.Space}-b");
        Fixture.Configure("exclude: [{claim: excluded}]");
        await Fixture.ShellAsync("rm emptied/*; echo new | tee data/text later/text");
        App.Claims = [];
        App.LaterClaims = ["later", "down", "excluded", "emptied"];

        await RollBackAsync(0);

        Assert.Equal([$"{Fixture.Space}-emptied", $"{Fixture.Space}-later"], App.Stored!.Volumes.Values.Order());
        Assert.Equal("new", await NewestAsync("later"));
        Assert.Equal("good", await NewestAsync("data"));
        await Fixture.ShellAsync($"grep {Fixture.Space}/data store/dr/production/volumes/captures/points/*/*manual*");
    }

    [Fact, Slow]
    public async Task Nothing_is_exchanged_until_it_is_stored_and_a_later_resume_stores_nothing_again()
    {
        await Fixture.BackUpAsync();
        await Fixture.ShellAsync("echo bad >data/text");
        App.Stop = () => Fixture.UseAsync("data");
        App.Start = () => Fixture.UseAsync("data");
        await AssertRefusedAsync(1, "step volumes/store");
        await Fixture.DeleteAsync("pod/user");
        Fixture.Down.Add($"{Fixture.Space}-a");
        await ResumeAsync(1);
        await Fixture.ShellAsync("grep bad data/text; echo worse >data/text");
        Fixture.Down.Clear();

        await ResumeAsync(0);
        await Fixture.ShellAsync("echo on >>data/text");
        await ResumeAsync(0);
        Assert.Equal("good\non", await Fixture.ShellAsync("cat data/text"));

        await Fixture.DeleteAsync("pod/user");
        await UndoAsync(0);
        Assert.Equal("worse", await Fixture.ShellAsync("cat data/text"));
    }

    [Fact, Slow]
    public async Task A_half_exchanged_mount_is_undone_and_its_run_cannot_be_resumed()
    {
        await using var disk = await LoopDisk.MountAsync(Fixture, "data", "32M");
        await Fixture.ShellAsync("echo good | tee data/text data/stuck");
        await Fixture.BackUpAsync();
        await Fixture.ShellAsync("echo bad | tee data/text data/stuck; chattr +i data/stuck");
        await AssertRefusedAsync(1, "step volumes/patch");
        await Fixture.ShellAsync("test ! -e data/text; chattr -i data/stuck");

        await UndoAsync(0);

        Assert.Equal("bad\nbad", await Fixture.ShellAsync("cat data/text data/stuck"));
        await Fixture.RunAsync(2, $"dr-restore resume {App.Undoes}");
        await Fixture.BackUpAsync();
        Fixture.Programs.Reconfigure("daily: 0", "hourly: 0, daily: 0");
        await Fixture.RunAsync(0, "dr-service prune production");
        await AssertRefusedAsync((int)ErrorCode.NoSuchPoint, "were pruned");
    }

    [Fact, Slow]
    public async Task The_undo_of_a_run_that_exchanged_nothing_waits_for_its_end_and_only_cleans_up()
    {
        await Fixture.BackUpAsync();
        await Fixture.ShellAsync("echo bad >data/text");
        App.Stop = async () =>
        {
            await UndoAsync((int)ErrorCode.LeaseHeld);
            throw new IOException("the pods do not stop");
        };
        await AssertRefusedAsync(1, "the pods do not stop");

        await UndoAsync(0);

        Assert.Equal(
            "bad",
            await Fixture.ShellAsync("cat data/text; find . -name '.dr-restore-*' -o -name claim.json")
        );
    }

    [Fact, Slow]
    public async Task A_failed_last_backup_is_a_warning()
    {
        await Fixture.BackUpAsync();
        App.Start = () => Fixture.ShellAsync("rm signing.key");

        Assert.Contains(Codes.Volumes.NotCaptured, (await RollBackAsync(3)).Out, StringComparison.Ordinal);
    }

    [Fact, Slow]
    public async Task A_plan_that_could_not_finish_or_be_undone_is_refused()
    {
        await using var disk = await LoopDisk.MountAsync(Fixture, "disk", "32M");
        await Fixture.ShellAsync("mkdir disk/one disk/two; ln -s disk/one disk/two .");
        await Fixture.AddAsync("one");
        await Fixture.AddAsync("two");
        await Fixture.BackUpAsync();

        await Fixture.ShellAsync("mv signing.key away");
        await AssertRefusedAsync((int)new KeyException("", "").Code, "cannot store the present files");
        await Fixture.ShellAsync("mv away signing.key");
        await Fixture.ShellAsync("mount --bind -o ro store store");
        try
        {
            await AssertRefusedAsync(
                (int)new StoreException(StoreErrorKind.Denied, "", "").Code,
                "cannot store the present files"
            );
        }
        finally
        {
            await Fixture.ShellAsync("umount store");
        }

        App.Namespace = "other";
        await AssertRefusedAsync(1, "outside the namespace");
        App.Namespace = null;
        await Fixture.UseAsync("data", pod: "dr-fill-other");
        await AssertRefusedAsync(1, "another restore");
        Fixture.Configure("exclude: [{claim: data}]");
        await AssertRefusedAsync(1, "does not protect");
        await Fixture.AddAsync("new");
        App.Claims = ["one", "new"];
        await AssertRefusedAsync(1, "no backup of its files");
        App.Claims = ["one", "two"];
        await Fixture.ShellAsync("rm one/random two/random");
        await disk.LeaveFreeAsync(3 << 19);
        await AssertRefusedAsync(1, $"cannot restore {Fixture.Space}/one, {Fixture.Space}/two");
        await Fixture.DeleteAsync($"pv/{Fixture.Space}-two");
        await AssertRefusedAsync(1, "does not exist");

        Assert.Empty(await Fixture.ShellAsync("find . -name plan.json"));
    }
}
