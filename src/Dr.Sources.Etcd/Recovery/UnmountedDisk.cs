using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Topology;
using Dr.Recovery;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>A member that is restored below a disk that is not mounted returns to its old data at the next boot.</summary>
internal static class UnmountedDisk
{
    /// <returns>Null if the disks of its data and its log are mounted.</returns>
    public static async Task<Finding?> FindAsync(
        IHost host,
        EtcdMemberEntry member,
        Inventory inventory,
        CancellationToken cancellationToken
    )
    {
        // Local members are processes that do not outlive a reboot.
        string?[] directories =
            inventory.Host(member.Host).Kind == HostEntry.OverSsh ? [member.DataDirectory, member.WalDirectory] : [];
        foreach (var directory in directories.OfType<string>())
        {
            if (await InactiveMount.CheckAsync(host, directory, cancellationToken) is { } finding)
            {
                return finding;
            }
        }

        return null;
    }
}
