using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary>The output and prompts that a user sees on a terminal.</summary>
public sealed class TerminalTests(SharedPoint point)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact, Slow]
    public async Task A_restore_prompts_for_the_cluster_name_and_shows_progress_until_all_five_members_are_healthy()
    {
        await using var stage = (await point.GetAsync()).Stage.Copy();

        var (code, console) = await TerminalCall.RunAsync(Run(stage), Stage.Cluster, Cancellation);

        Assert.True(code == 0, console);
        Assert.Contains($"Type \e[1m{Stage.Cluster}\e[0m to continue", console, StringComparison.Ordinal);
        Assert.Matches("\e\\[K[^\n]*checking the target: [^\n]*\r\e\\[K", console);
        Assert.Contains("5 of 5 etcd members healthy", console, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("yes")]
    [InlineData("")]
    public async Task A_wrong_answer_to_the_prompt_changes_nothing(string word)
    {
        await using var stage = (await point.GetAsync()).Stage.Copy();

        var (code, console) = await TerminalCall.RunAsync(Run(stage), word, Cancellation);

        Assert.Equal(130, code);
        Assert.Contains("nothing was changed", console, StringComparison.Ordinal);
        Assert.False(stage.Machines.Serve);
        Assert.DoesNotContain(stage.Machines.DataDirectories, Directory.Exists);
    }

    private static ProgramCall Run(Stage stage) =>
        stage.Restore("run", "latest", "--inventory", stage.Machines.Inventory);
}
