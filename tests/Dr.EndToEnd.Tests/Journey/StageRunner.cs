namespace Dr.EndToEnd.Tests.Journey;

/// <summary>Runs the stages of the journey in order, and reports each with its time. The first that fails ends it.</summary>
internal sealed class StageRunner(JourneySite site, JourneyLog log)
{
    // The longest stage takes about three minutes on two idle cores. This only ends a command that hangs.
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(20);

    public async Task RunAsync(params Step[] stages)
    {
        var started = TimeProvider.System.GetTimestamp();
        foreach (var stage in Requested(stages))
        {
            await RunAsync(stage);
        }

        log.Report("total", "passed", TimeProvider.System.GetElapsedTime(started));
    }

    private static Step[] Requested(Step[] stages)
    {
        if (Environment.GetEnvironmentVariable("DR_JOURNEY_UNTIL") is not { Length: > 0 } last)
        {
            return stages;
        }

        var count = Array.FindIndex(stages, stage => stage.Name == last) + 1;
        var names = string.Join(", ", stages.Select(stage => stage.Name));
        Assert.True(count > 0, $"the journey has no stage '{last}'\nhint: use one of: {names}");
        return stages[..count];
    }

    private async Task RunAsync(Step stage)
    {
        var started = TimeProvider.System.GetTimestamp();
        log.Begin(stage.Name);
        try
        {
            await stage.RunAsync().WaitAsync(s_limit, TimeProvider.System, TestContext.Current.CancellationToken);
        }
        catch (Exception exception)
        {
            log.Report(stage.Name, "FAILED", TimeProvider.System.GetElapsedTime(started));
            await log.CollectAsync(site, exception);
            throw;
        }

        log.Report(stage.Name, "passed", TimeProvider.System.GetElapsedTime(started));
    }

    internal sealed record Step(string Name, Func<Task> RunAsync);
}
