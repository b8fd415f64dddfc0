using Dr.Sources.Volumes.Tests.Databases;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests.Rollbacks;

/// <summary>A volume has, or gets during the run, what the store does not have.</summary>
[Slow]
public sealed class ForeignChangeTests(SharedApiServer servers) : RollbackSite(servers)
{
    [Theory]
    [InlineData("echo late >>text")]
    [InlineData("touch late")]
    public async Task A_write_to_the_files_in_the_stage_fails_the_run_and_a_resume_discards_it(string write)
    {
        await Fixture.BackUpAsync();
        var good = await Fixture.DigestAsync("data");
        Fixture.Change("data");

        // It notices the move long before restic has started.
        var writer = Fixture.ShellAsync(
            $"cd data; while [[ . -ef $OLDPWD/data && $SECONDS -lt 200 ]]; do :; done; {write}"
        );

        await AssertRefusedAsync(1, "something else has changed its files");
        await writer;
        await ResumeAsync(0);

        Assert.Equal(good, await Fixture.DigestAsync("data"));
    }

    [Fact]
    public async Task A_change_after_half_of_the_files_were_moved_is_not_overwritten()
    {
        await using var disk = await LoopDisk.MountAsync(Fixture, "data", "32M");
        await Fixture.ShellAsync("echo good | tee data/text data/stuck");
        await Fixture.BackUpAsync();
        await Fixture.ShellAsync("echo bad | tee data/text data/stuck; chattr +i data/stuck");
        await AssertRefusedAsync(1, "step volumes/patch");
        await Fixture.ShellAsync("chattr -i data/stuck; echo later >data/stuck");

        Assert.Contains("changed since they were stored", (await ResumeAsync(1)).Error, StringComparison.Ordinal);

        Assert.Equal("later", await Fixture.ShellAsync("cat data/stuck"));
    }

    [Fact]
    public async Task A_file_that_backups_leave_out_is_not_deleted_with_its_directory()
    {
        await Fixture.BackUpAsync();
        await Fixture.ShellAsync("mkdir -p data/old/.dr-before-run; echo only >data/old/.dr-before-run/copy");

        await AssertRefusedAsync(1, "backups leave out old/.dr-before-run");

        Assert.Equal("only", await Fixture.ShellAsync("cat data/old/.dr-before-run/copy"));
    }

    [Fact]
    public async Task A_failed_undo_of_a_failed_rollback_does_not_hide_that_the_application_is_down()
    {
        await Fixture.BackUpAsync();
        App.Start = () => throw new IOException("the pods do not start");
        await RollBackAsync(1);
        var run = App.Run;
        await Fixture.UseAsync("data");
        Fixture.BeforeCommand = () => App.Run == run ? Task.CompletedTask : FailIfPlannedAsync();

        Assert.Contains("fail volumes/prestore", (await UndoAsync(1)).Error, StringComparison.Ordinal);

        var status = await Fixture.RunAsync(3, $"dr-restore status -n {Fixture.Space} --json");
        Assert.Matches($"undo {App.Run} .* may be DOWN", status.Out);
        Assert.DoesNotContain("undoneBy\": \"", status.Out, StringComparison.Ordinal);

        Task FailIfPlannedAsync() =>
            Directory.Exists(Fixture.PathOf($"state/runs/{App.Run}"))
                ? throw new IOException("the node is gone")
                : Task.CompletedTask;
    }
}
