using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Recovery;
using Dr.Sources.Machines.Planning;

namespace Dr.Sources.Machines.Services;

/// <summary>Checks that a host has the containers to start, and that stopping them does not remove them.</summary>
internal sealed class ContainerPreflight(IHost host)
{
    private const string Silent = "silent";

    // Docker before 1.13 has no AutoRemove field, so its absence is not an error.
    private const string Script = $$"""
        ! {{HostProbe.DockerSleeps}} || { echo "silent it is stopped"; exit; }
        why=$(docker version 2>&1 >/dev/null) || { echo "silent $(printf %s "$why" | tail -n 1)"; exit; }
        for name in "$@"; do
          facts=$(docker inspect --type container "$name" 2>/dev/null) || { echo "missing $name"; continue; }
          case $facts in *'"AutoRemove": true'*) echo "passing $name" ;; esac
        done
        """;

    /// <exception cref="HostException">The host cannot be queried.</exception>
    public async Task<IReadOnlyList<Finding>> RunAsync(
        HostEntry entry,
        ServiceNames services,
        CancellationToken cancellationToken
    )
    {
        if (services.Containers.Count == 0)
        {
            return [];
        }

        var inspection = HostCommand.Shell(Script, services.Containers);
        var text = await host.RequireAsync("look for containers", inspection, cancellationToken);
        return
        [
            .. text.Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(line => line.Split(' ', 2))
                .Select(words => Of(entry.Name, words[0], words[1], services.StartsDocker)),
        ];
    }

    private static Finding Of(string on, string what, string name, bool isStarted) =>
        what switch
        {
            Silent when isStarted => new Finding(
                Severity.Notice,
                Codes.Services.NoDocker,
                on,
                $"Docker is not running on {on} yet; its containers are checked after it starts"
            ),
            Silent => Critical(
                Codes.Services.NoDocker,
                on,
                $"Docker does not answer on {on}: {name}",
                "start it there: systemctl start docker"
            ),
            "missing" => Critical(
                Codes.Services.NoContainer,
                on,
                $"{on} has no container {name}",
                $"create it there like the old one with `docker create --name {name} …`, or remove it from services in the inventory"
            ),
            _ => Critical(
                Codes.Services.PassingContainer,
                on,
                $"the container {name} on {on} was created with --rm, so stopping it removes it",
                "recreate it without --rm"
            ),
        };

    private static Finding Critical(string code, string on, string message, string hint) =>
        new(Severity.Critical, code, on, message, hint);
}
