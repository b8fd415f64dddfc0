using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>Restores that are killed, and finished by resume.</summary>
internal static class KilledRun
{
    /// <summary>Kills the run at the start of every step and at the very end, and resumes it after each kill.</summary>
    /// <param name="stage">Its newest point is restored.</param>
    /// <param name="inspection">Checks the state after each kill.</param>
    /// <param name="cancellationToken">Cancels the test.</param>
    /// <returns>The last resume, which is not killed.</returns>
    public static async Task<ProgramResult> OfAsync(
        Stage stage,
        Func<Task> inspection,
        CancellationToken cancellationToken
    )
    {
        var steps = await StepsAsync(stage, cancellationToken);
        // why: a step ends as the next one begins, unless it runs on every host: then one host can finish while others are still working
        string[] points =
        [
            .. steps.SelectMany(step =>
                step.Count() > 1 ? new[] { $"begin {step.Key}", $"end {step.Key}" } : [$"begin {step.Key}"]
            ),
            $"end {steps.Last().Key}",
        ];
        var ended = new HashSet<string>();
        var call = stage.RunOf();
        foreach (var at in points)
        {
            // why: a signal may arrive after a short step has finished, and a resume does not run that step again
            if (steps[at.Split(' ')[1]].All(ended.Contains))
            {
                continue;
            }

            using (var restore = RunningProgram.Start(call))
            {
                Assert.True(
                    await restore.ReachesAsync(line => PointOf(line) == at, cancellationToken),
                    $"never '{at}'"
                );
                var killed = await restore.KillAsync(cancellationToken);
                // why: so little work follows the last line that the program may exit before the signal arrives
                Assert.True(killed.ExitCode == 137 || (killed.ExitCode == 0 && at == points[^1]), killed.Error);
                ended.UnionWith(killed.Progress.Where(line => line.Word == "end").Select(line => line.Step));
            }

            await inspection();
            call = Resume(stage);
        }

        return await call.RunAsync(cancellationToken);
    }

    /// <summary>Kills the run while it loads the rows of a database, and resumes it.</summary>
    /// <param name="stage">Its newest point is restored.</param>
    /// <param name="target">The target server.</param>
    /// <param name="name">The target schema.</param>
    /// <param name="bytes">How many bytes pass through one connection before the kill.</param>
    /// <param name="cancellationToken">Cancels the test.</param>
    /// <returns>The result of the resume.</returns>
    public static async Task<ProgramResult> OfRowsAsync(
        DatabaseStage stage,
        SqlServer target,
        string name,
        long bytes,
        CancellationToken cancellationToken
    )
    {
        await using var slow = new SlowDatabase(target, bytes, ProxyDirection.ToServer);
        stage.Aim(target, name, $"port: {slow.Port}");
        stage.Stage.Machines.Database = [$"host: {slow.Address}", .. stage.Stage.Machines.Database.Skip(1)];
        stage.Stage.Machines.Write();
        using (var restore = RunningProgram.Start(stage.Stage.RunOf()))
        {
            await slow.StandStillAsync(cancellationToken);
            Assert.Equal(137, (await restore.KillAsync(cancellationToken)).ExitCode);
        }

        await slow.GoOnWithoutItAsync();
        return await Resume(stage.Stage).RunAsync(cancellationToken);
    }

    private static ProgramCall Resume(Stage stage)
    {
        var run = Path.GetFileName(Assert.Single(Directory.GetDirectories(stage.File("state/runs"))));
        return stage.Restore("resume", run, "--json");
    }

    // The steps in plan order, each with its per-host instances.
    private static async Task<ILookup<string, string>> StepsAsync(Stage stage, CancellationToken cancellationToken)
    {
        var plan = stage.Restore("plan", "latest", "--inventory", stage.Machines.Inventory, "--json");
        var steps = (await plan.RunAsync(cancellationToken)).AssertExitCode(0).Json["steps"]!.AsArray();
        return steps.Select(step => (string)step!["id"]!).ToLookup(StepOf);
    }

    private static string PointOf(ProgressLine line) => $"{line.Word} {StepOf(line.Step)}";

    // why: steps that run on all hosts in parallel have no fixed order
    private static string StepOf(string step) => step.Split('@')[0];
}
