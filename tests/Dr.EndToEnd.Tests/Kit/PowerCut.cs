using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>Simulates a machine that loses power in the middle of a run.</summary>
internal static class PowerCut
{
    /// <summary>Cuts the power when the program starts that step, waits for the program to exit, and restores the power.</summary>
    public static async Task<ProgramResult> AtAsync(
        RealMachines machines,
        RunningProgram program,
        string step,
        string node,
        CancellationToken cancellationToken
    )
    {
        if (!await program.ReachesAsync($"begin {step}", cancellationToken))
        {
            Assert.Fail($"it never began {step}\n{(await program.EndAsync(cancellationToken)).Error}");
        }

        await machines.PowerOffUnderAsync(program, node, cancellationToken);
        // why: the row loader waits three minutes for the server unless it is interrupted
        if (await program.ReachesAsync(IsWaiting, cancellationToken))
        {
            Signals.Send(program.Id, Signals.Terminate);
        }

        var left = await program.EndAsync(cancellationToken);
        await machines.PowerOnAsync(node, cancellationToken);
        return left;
    }

    private static bool IsWaiting(ProgressLine line) =>
        line.Text.StartsWith("waiting for the server", StringComparison.Ordinal);
}
