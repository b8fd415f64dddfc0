using Dr.Infrastructure.Hosts;
using Dr.Sources.Machines.Planning;

namespace Dr.Sources.Machines.Services;

/// <summary>The scripts that start, stop and inspect one kind of service on a host. Each takes the service names.</summary>
/// <param name="Start">
/// Enables and starts them in order. Running services are restarted only if <c>$how</c> is <c>restart</c>. Containers in <c>$later</c> stay stopped.
/// </param>
/// <param name="Stop">Stops them in order, so that neither a reboot nor socket activation restarts them. Skips missing services.</param>
/// <param name="Status">Prints an identifier of each running instance, or the name after <see cref="Failed"/> or <see cref="GivenUp"/>.</param>
/// <param name="Log">Prints the end of one service's log. The second parameter is the number of lines.</param>
internal sealed record ServiceTool(string Start, string Stop, string Status, string Log)
{
    /// <summary>It does not run now.</summary>
    public const string Failed = "failed ";

    /// <summary>It is not running and will not be restarted.</summary>
    public const string GivenUp = "given up ";

    private static readonly string s_functions = EmbeddedScript.Read(typeof(ServiceTool), "service-functions.sh");

    private static readonly ServiceTool s_units = new(
        s_functions + EmbeddedScript.Read(typeof(ServiceTool), "start-units.sh"),
        s_functions + EmbeddedScript.Read(typeof(ServiceTool), "stop-units.sh"),
        // A crash-looping unit appears active at every check, so its process is compared too.
        """
        for unit in "$@"; do
          ! systemctl is-failed -q "$unit" || { echo "given up $unit"; exit; }
          systemctl is-active -q "$unit" || { echo "failed $unit"; exit; }
          systemctl show -p MainPID -p ExecMainStartTimestampMonotonic "$unit"
        done
        """,
        """journalctl -q --no-pager -o cat -n "$2" -u "$1" """
    );

    private static readonly ServiceTool s_containers = new(
        s_functions + EmbeddedScript.Read(typeof(ServiceTool), "start-containers.sh"),
        s_functions
            + $$"""
            ! {{HostProbe.DockerSleeps}} || exit 0
            hold "$@"
            """,
        """
        for name in "$@"; do
          state=$(docker inspect --type container -f '{{.State.Running}} {{.State.Restarting}} {{.State.StartedAt}}' "$name" 2>/dev/null)
          case $state in "true false "*) echo "$state" ;; *) echo "failed $name"; exit ;; esac
        done
        """,
        """docker logs --tail "$2" "$1" 2>&1"""
    );

    /// <summary>Those that a host needs, with their names, in the order in which it starts them.</summary>
    public static IReadOnlyList<(ServiceTool Tool, IReadOnlyList<string> Names)> For(ServiceNames services) =>
        [
            .. new[] { (s_units, services.Units), (s_containers, services.Containers) }.Where(pair =>
                pair.Item2.Count > 0
            ),
        ];

    /// <summary>Starts the services on a host. Those already running are restarted only if <paramref name="reconnect"/> is set.</summary>
    /// <exception cref="HostException">A service did not start. The message includes the tool's last output line.</exception>
    public static async Task StartAsync(
        IHost host,
        ServiceNames services,
        bool reconnect,
        CancellationToken cancellationToken
    )
    {
        var how = $"how={(reconnect ? "restart" : "start")} later='{string.Join(' ', services.Later)}'\n";
        foreach (var (tool, names) in For(services))
        {
            var start = HostCommand.Syncing(how + EchoHost.FreePorts + tool.Start, names);
            await host.RequireAsync($"start {string.Join(", ", names)}", start, cancellationToken);
        }
    }
}
