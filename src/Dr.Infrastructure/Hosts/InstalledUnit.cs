namespace Dr.Infrastructure.Hosts;

/// <summary>A service that is already installed on a host. Its own files are never changed; Dr only adds drop-ins.</summary>
/// <param name="name">Without <c>.service</c>.</param>
public sealed class InstalledUnit(IHost host, string name)
{
    // systemd 219 prints EnvironmentFiles as EnvironmentFile.
    private const string ShowScript = """
        [ -d /run/systemd/system ] || exit 0
        shown=$(systemctl show -p LoadState -p FragmentPath -p User -p WorkingDirectory -p ExecStart -p Environment -p EnvironmentFiles "$1") || exit 1
        printf '%s\n' "$shown"
        ! grep -qs '^# Written by Dr' "/etc/systemd/system/$1" || echo WrittenByDr=yes
        echo
        printf '%s\n' "$shown" | sed -n 's/^EnvironmentFiles\{0,1\}=\(.*\) (ignore_errors=.*/\1/p' | while IFS= read -r pattern; do
          IFS=
          for file in $pattern; do [ ! -e "$file" ] || { cat -- "$file" && echo; } || exit 1; done
        done
        """;

    private const string RefreshScript = """
        if [ -e "$2" ]; then rm "$2" && { sync "$(dirname "$2")" 2>/dev/null || sync; } && exec systemctl daemon-reload; exit 1; fi
        [ "$(systemctl show -p NeedDaemonReload "$1")" != NeedDaemonReload=yes ] || systemctl daemon-reload
        """;

    private const string DropInScript = """
        set -e; umask 022; mkdir -p "$(dirname "$1")"
        cat >"$1.new"; sync "$1.new" 2>/dev/null || sync
        mv "$1.new" "$1"; sync "$(dirname "$1")" 2>/dev/null || sync
        systemctl daemon-reload
        """;

    // A unit without an [Install] section cannot be enabled, but must start at boot too. The start does not block, because a unit with
    // Type=notify is ready only when its cluster has a quorum.
    private const string StartScript = """
        set -e
        systemctl reset-failed "$1" 2>/dev/null || :
        systemctl enable -q "$1" 2>/dev/null || :
        [ "$(systemctl is-enabled "$1")" = enabled ] || systemctl add-wants -q multi-user.target "$1"
        sync /etc/systemd/system /etc/systemd/system/*.wants 2>/dev/null || sync
        systemctl start --no-block "$1"
        """;

    private string Unit => $"{name}.service";

    public static string PathOf(string unit, string dropIn) => $"/etc/systemd/system/{unit}.service.d/{dropIn}.conf";

    /// <summary>Null if the unit does not exist, is masked or is invalid.</summary>
    public async Task<UnitFacts?> FindAsync(CancellationToken cancellationToken) =>
        Parse(await host.RequireAsync($"read {Unit}", HostCommand.Shell(ShowScript, Unit), cancellationToken));

    /// <summary>Removes a drop-in if it exists, and makes systemd load changed files. Does not restart the service.</summary>
    public Task RemoveDropInAsync(string dropIn, CancellationToken cancellationToken) =>
        host.RequireAsync(
            $"reload {Unit}",
            HostCommand.Syncing(RefreshScript, Unit, PathOf(name, dropIn)),
            cancellationToken
        );

    /// <summary>Makes the unit run this command. Its other settings stay in force.</summary>
    public Task WriteDropInAsync(string dropIn, ServiceDefinition service, CancellationToken cancellationToken) =>
        host.RequireAsync(
            $"write {PathOf(name, dropIn)}",
            HostCommand.Syncing(DropInScript, PathOf(name, dropIn)) with
            {
                Input = SystemdUnit.DropIn(service),
            },
            cancellationToken
        );

    /// <summary>Enables the unit, and starts it unless it is running.</summary>
    public Task StartAsync(CancellationToken cancellationToken) =>
        host.RequireAsync($"start {Unit}", HostCommand.Syncing(StartScript, Unit), cancellationToken);

    /// <param name="output">The properties, an empty line, and the content of the environment files.</param>
    internal static UnitFacts? Parse(string output)
    {
        var parts = output.Split("\n\n", 2);
        var properties = parts[0]
            .Split('\n')
            .Select(line => line.Split('=', 2))
            .Where(pair => pair is [_, not ""])
            .ToLookup(pair => pair[0], pair => pair[1]);
        if (!properties["LoadState"].Contains("loaded"))
        {
            return null;
        }

        var environment = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (
            var (variable, value) in properties["Environment"]
                .SelectMany(UnitSyntax.Variables)
                .Concat(UnitSyntax.EnvironmentFile(parts.ElementAtOrDefault(1) ?? ""))
        )
        {
            environment[variable] = value;
        }

        var command = UnitSyntax.Command(properties["ExecStart"].LastOrDefault(""), environment);
        return new UnitFacts(properties["FragmentPath"].FirstOrDefault(""), command, environment)
        {
            User = properties["User"].FirstOrDefault(),
            WorkingDirectory = properties["WorkingDirectory"].FirstOrDefault("/").TrimStart('!'),
            IsWrittenByDr = properties.Contains("WrittenByDr"),
        };
    }
}
