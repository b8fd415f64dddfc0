using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.MySql.Capture;

namespace Dr.Sources.MySql.Recovery.Preflight;

/// <summary>Reads the free space in a server's data directory from its host, because servers do not report it.</summary>
internal sealed class DatabaseFreeSpace(IReadOnlyList<IHost> hosts)
{
    // Check the host name too: the same path in a container or on another machine is a different disk.
    private const string IsThere = """[ "$(uname -n)" = "$1" ] && [ -d "$2" ]""";

    /// <summary>Asks the hosts of an inventory that have the role <see cref="RoleNames.Database"/>.</summary>
    public static DatabaseFreeSpace Of(Inventory inventory, TimeProvider clock)
    {
        var hosts = HostSet.Of(inventory, clock);
        var entries = inventory.Hosts.Where(host => host.Roles.Contains(RoleNames.Database));
        return new DatabaseFreeSpace([.. entries.Select(entry => hosts[entry.Name])]);
    }

    /// <summary>Null if none of the hosts is the server's machine, or if that host is unreachable.</summary>
    public async Task<long?> FreeBytesAsync(ServerSurvey survey, CancellationToken cancellationToken)
    {
        var name = survey["hostname"] ?? "";
        var folder = survey["datadir"] ?? "";
        foreach (var host in hosts)
        {
            try
            {
                var inspection = await host.RunAsync(HostCommand.Shell(IsThere, name, folder), cancellationToken);
                if (inspection.Succeeded)
                {
                    return (await new HostProbe(host).FreeSpaceAsync(folder, cancellationToken)).FreeBytes;
                }
            }
            catch (HostException)
            {
                // Unknown free space is reported as a finding, and the server itself is reachable.
            }
        }

        return null;
    }
}
