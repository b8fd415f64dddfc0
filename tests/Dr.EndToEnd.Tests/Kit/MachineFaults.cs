using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>Power and network failures of the lab's machines.</summary>
internal static class MachineFaults
{
    /// <summary>Pauses the program, powers off a machine, and lets the program continue.</summary>
    public static Task PowerOffUnderAsync(
        this RealMachines machines,
        RunningProgram program,
        string node,
        CancellationToken cancellationToken
    ) => UnderAsync(program, () => machines.PowerOffAsync(node, cancellationToken));

    /// <summary>Also powers off a machine, but connections to it end only when their clients time out.</summary>
    public static Task SilenceUnderAsync(
        this RealMachines machines,
        RunningProgram program,
        string node,
        CancellationToken cancellationToken
    ) =>
        UnderAsync(
            program,
            async () =>
            {
                // why: while the link is up, the shared kernel closes the connections of a dead machine
                await machines.Lab.DoAsync("cut", node, cancellationToken);
                await machines.Lab.DoAsync("power-off", node, cancellationToken);
            }
        );

    /// <summary>Powers off a machine. Its disk is kept for the next boot.</summary>
    public static async Task PowerOffAsync(this RealMachines machines, string node, CancellationToken cancellationToken)
    {
        await machines.Lab.DoAsync("power-off", node, cancellationToken);
        // why: a connection that gets no response times out after 50 seconds, and testing that once is enough
        (await machines.FirewallAsync("-A", node, cancellationToken)).Succeeded();
    }

    /// <summary>Pauses the program, disconnects a machine, lets the program continue, and reconnects the machine after that time.</summary>
    public static async Task CutUnderAsync(
        this RealMachines machines,
        RunningProgram program,
        string node,
        TimeSpan time,
        CancellationToken cancellationToken
    )
    {
        await UnderAsync(program, () => machines.Lab.DoAsync("cut", node, cancellationToken));
        await Task.Delay(time, cancellationToken);
        await machines.Lab.DoAsync("heal", node, cancellationToken);
    }

    /// <summary>Powers on a machine.</summary>
    public static async Task PowerOnAsync(this RealMachines machines, string node, CancellationToken cancellationToken)
    {
        // why it may fail: a machine that was silenced has no such rule
        await machines.FirewallAsync("-D", node, cancellationToken);
        await machines.Lab.DoAsync("power-on", node, cancellationToken);
        await SharedLab.AwaitBootAsync(machines.Lab, node, cancellationToken);
    }

    /// <summary>Cuts the power of the five machines, and boots them.</summary>
    public static async Task PowerCycleAsync(this RealMachines machines, CancellationToken cancellationToken)
    {
        await Task.WhenAll(Lab.Nodes.Select(node => machines.Lab.DoAsync("power-off", node, cancellationToken)));
        await Task.WhenAll(Lab.Nodes.Select(node => machines.PowerOnAsync(node, cancellationToken)));
    }

    private static async Task UnderAsync(RunningProgram program, Func<Task> strike)
    {
        Signals.Send(program.Id, Signals.Stop);
        await strike();
        Signals.Send(program.Id, Signals.Continue);
    }

    private static Task<ToolResult> FirewallAsync(
        this RealMachines machines,
        string change,
        string node,
        CancellationToken cancellationToken
    )
    {
        var rule = $"{change} OUTPUT -d {Lab.Address(node)} -p tcp -j REJECT --reject-with tcp-reset";
        var command = machines.Lab.Inside(["iptables", "-w", .. rule.Split(' ')]);
        return StockTools.RunAsync(command[0], command.Skip(1), cancellationToken: cancellationToken);
    }
}
