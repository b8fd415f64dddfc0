namespace Dr.Infrastructure.Hosts;

/// <summary>Runs services on a host without a service manager. They are detached, so they outlive Dr.</summary>
public sealed class DetachedServices(IHost host, TimeProvider clock) : IHostServices
{
    private static readonly TimeSpan s_grace = TimeSpan.FromSeconds(10);

    private const string SignalScript = """alive "$1" || exit 17; kill -s "$2" "$pid" 2>/dev/null; exit 0""";

    /// <summary>Shell functions for the front of a script. <c>alive FILE</c> tests a process file, and sets <c>$pid</c>.</summary>
    public static readonly string ProcessFunctions = EmbeddedScript.Read(
        typeof(DetachedServices),
        "process-functions.sh"
    );

    private static readonly string s_startScript = EmbeddedScript.Read(typeof(DetachedServices), "start-detached.sh");

    public Task StartAsync(ServiceDefinition service, CancellationToken cancellationToken)
    {
        var variables = service
            .Environment.Append(new("ENTRY_PROGRAM", service.Arguments[0]))
            .Select(pair => $"{pair.Key}={pair.Value}");
        var shell = HostCommand.Shell(
            ProcessFunctions + s_startScript,
            [service.ProcessFile, service.LogFile, service.Folder, .. service.Arguments]
        );
        return host.RequireAsync(
            $"start {service.Name}",
            shell with
            {
                Arguments = ["/usr/bin/env", .. variables, .. shell.Arguments],
            },
            cancellationToken
        );
    }

    public async Task<ServiceState> StateAsync(ServiceDefinition service, CancellationToken cancellationToken)
    {
        var result = await host.RunAsync(
            HostCommand.Shell(ProcessFunctions + """alive "$1" """, service.ProcessFile),
            cancellationToken
        );
        return result.Succeeded ? ServiceState.Running : ServiceState.Stopped;
    }

    public Task StopAsync(ServiceDefinition service, CancellationToken cancellationToken) =>
        EndAsync(service, ["TERM", "KILL"], cancellationToken);

    /// <summary>Kills a service whose data is not needed, without a grace period.</summary>
    /// <exception cref="HostException">It is still running.</exception>
    public Task KillAsync(ServiceDefinition service, CancellationToken cancellationToken) =>
        EndAsync(service, ["KILL"], cancellationToken);

    private async Task EndAsync(
        ServiceDefinition service,
        IReadOnlyList<string> signals,
        CancellationToken cancellationToken
    )
    {
        foreach (var signal in signals)
        {
            var poll = new Poll(clock, s_grace, TimeSpan.FromMilliseconds(50));
            if (
                await poll.UntilAsync(
                    async () => !await SignalAsync(service, signal, cancellationToken),
                    cancellationToken
                )
            )
            {
                await new HostFiles(host).RemoveAsync(service.ProcessFile, cancellationToken);
                return;
            }
        }

        throw new HostException($"{service.Name} on {host.Name} does not stop", "stop it manually, then try again");
    }

    public async Task<string> LogEndAsync(ServiceDefinition service, int lines, CancellationToken cancellationToken) =>
        (
            await host.RunAsync(
                HostCommand.Shell("""tail -n "$2" -- "$1" 2>/dev/null""", service.LogFile, $"{lines}"),
                cancellationToken
            )
        ).Output;

    /// <returns>Whether there was a process to send it to.</returns>
    private async Task<bool> SignalAsync(
        ServiceDefinition service,
        string signal,
        CancellationToken cancellationToken
    ) =>
        (
            await host.RunAsync(
                HostCommand.Shell(ProcessFunctions + SignalScript, service.ProcessFile, signal),
                cancellationToken
            )
        ).Succeeded;
}
