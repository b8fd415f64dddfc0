namespace Dr.EndToEnd.Tests.Kit;

/// <summary>Kills a command in the kubeadm lab at one of its steps.</summary>
internal static class KilledCommands
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>Kills the command when a step whose id starts with <paramref name="step"/> has ended.</summary>
    public static async Task KillAfterAsync(this KubeadmSite site, string line, string step)
    {
        using var program = RunningProgram.Start(site.Call(line));
        var isReached = await program.ReachesAsync(
            progress => progress.Word == "end" && progress.Step.StartsWith(step, StringComparison.Ordinal),
            Cancellation
        );
        var result = await program.KillAsync(Cancellation);
        Assert.True(isReached, result.Error);
    }

    /// <summary>Kills the command when one of the steps begins. Removes that step, and any that has ended before the signal arrived.</summary>
    public static async Task KillAtOneOfAsync(this KubeadmSite site, string line, HashSet<string> steps)
    {
        using var program = RunningProgram.Start(site.Call(line));
        var isReached = await program.ReachesAsync(
            progress => progress.Word == "begin" && steps.Remove(progress.Step),
            Cancellation
        );
        var killed = await program.KillAsync(Cancellation);
        TestContext.Current.TestOutputHelper?.WriteLine($"killed:\n{killed.Error}");
        Assert.True(isReached, $"{string.Join(", ", steps)} did not begin:\n{killed.Output}{killed.Error}");
        steps.RemoveWhere(step => killed.Error.Contains($" end {step} ", StringComparison.Ordinal));
    }
}
