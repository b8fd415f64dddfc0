namespace Dr.Infrastructure.Hosts;

/// <summary>Runs services as systemd units. They restart after a reboot, and log to the journal.</summary>
public sealed class SystemdServices(IHost host) : IHostServices
{
    // By default systemd gives a program 90 seconds to stop, and the connection may be silent meanwhile.
    private static readonly TimeSpan s_stop = TimeSpan.FromMinutes(3);

    // A unit that does not exist is not running. The unit is disabled so that a reboot during the restore does not restart it.
    // Disabling also removes the link to a unit file in another directory, so that link is put back.
    private const string StopScript = """
        systemctl cat "$1.service" >/dev/null 2>&1 || exit 0
        unit=/etc/systemd/system/$1.service; linked=$(readlink "$unit")
        systemctl disable -q "$1.service" 2>/dev/null || :
        [ -z "$linked" ] || [ -L "$unit" ] || { ln -s "$linked" "$unit" && systemctl daemon-reload; } || exit 1
        systemctl stop "$1.service" || exit 1
        systemctl reset-failed "$1.service" 2>/dev/null || :
        """;

    private static readonly string s_startScript = EmbeddedScript.Read(typeof(SystemdServices), "start-unit.sh");

    public Task StartAsync(ServiceDefinition service, CancellationToken cancellationToken) =>
        host.RequireAsync(
            $"start {service.Name}",
            HostCommand.Syncing(s_startScript, service.Name, service.Folder, service.Arguments[0]) with
            {
                Input = SystemdUnit.Of(service),
            },
            cancellationToken
        );

    public async Task<ServiceState> StateAsync(ServiceDefinition service, CancellationToken cancellationToken)
    {
        var result = await host.RunAsync(
            new HostCommand(["systemctl", "show", "--property=ActiveState,SubState,Job", $"{service.Name}.service"]),
            cancellationToken
        );
        return StateOf(result.Output.Split('\n'));
    }

    // A unit that waits for a mount or for another unit is inactive, but has a job.
    private static ServiceState StateOf(string[] properties) =>
        properties.Any(line => line.StartsWith("SubState=auto-restart", StringComparison.Ordinal))
            ? ServiceState.Restarting
        : properties.Any(line =>
            line.Split('=', 2) is ["ActiveState", not ("inactive" or "failed")] or ["Job", not ("" or "0")]
        )
            ? ServiceState.Running
        : ServiceState.Stopped;

    public Task StopAsync(ServiceDefinition service, CancellationToken cancellationToken) =>
        host.RequireAsync(
            $"stop {service.Name}",
            HostCommand.Shell(StopScript, service.Name) with
            {
                Timeout = s_stop,
            },
            cancellationToken
        );

    public async Task<string> LogEndAsync(ServiceDefinition service, int lines, CancellationToken cancellationToken) =>
        (
            await host.RunAsync(
                new HostCommand([
                    "journalctl",
                    "--quiet",
                    "--no-pager",
                    "--output=cat",
                    $"--lines={lines}",
                    $"_SYSTEMD_UNIT={service.Name}.service",
                ]),
                cancellationToken
            )
        ).Output;
}
