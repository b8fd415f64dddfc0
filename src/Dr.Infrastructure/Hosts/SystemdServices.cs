namespace Dr.Infrastructure.Hosts;

/// <summary>Runs services as systemd units. They restart after a reboot, and log to the journal.</summary>
public sealed class SystemdServices(IHost host) : IHostServices
{
    // By default systemd gives a program 90 seconds to stop, and the connection may be silent meanwhile.
    private static readonly TimeSpan s_stop = TimeSpan.FromMinutes(3);

    // A unit that Dr did not write is moved aside, with its drop-ins, which would otherwise apply to Dr's unit. Drop-ins added to Dr's unit
    // later are kept. The program is checked first, since systemd reports a missing one only in the journal. Unit and link are synced before
    // the start, so that the service survives a power cut and a partial unit is not mistaken for a foreign one.
    private const string StartScript = """
        set -e; unit=/etc/systemd/system/$1.service; umask 022
        command -v "$3" >/dev/null 2>&1 || { echo "$3 is no program" >&2; exit 1; }
        mkdir -p "$2"
        if ! grep -qs '^# Written by Dr' "$unit"; then
          [ ! -e "$unit.d" ] || mv -T --backup=numbered "$unit.d" "$unit.d.before-dr"
          [ ! -e "$unit" ] || mv "$unit" "$unit.before-dr"
        fi
        cat >"$unit.new"; sync "$unit.new" 2>/dev/null || sync
        if cmp -s "$unit.new" "$unit"; then rm "$unit.new"; else mv "$unit.new" "$unit"; systemctl daemon-reload; fi
        systemctl reset-failed "$1.service" 2>/dev/null || :
        systemctl enable -q "$1.service"
        sync /etc/systemd/system /etc/systemd/system/multi-user.target.wants 2>/dev/null || sync
        exec systemctl start "$1.service"
        """;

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

    public Task StartAsync(ServiceDefinition service, CancellationToken cancellationToken) =>
        host.RequireAsync(
            $"start {service.Name}",
            HostCommand.Syncing(StartScript, service.Name, service.Folder, service.Arguments[0]) with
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
