using System.Net;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Recovery;

namespace Dr.Modules.Topology;

/// <summary>Checks that the machine reached as a host is the intended one: it must have the address that its services listen on.</summary>
public static class HostIdentity
{
    /// <summary>Checks every host that is not local.</summary>
    /// <exception cref="DrException">One of them is another machine; nothing was written anywhere.</exception>
    public static async Task RefuseOthersAsync(HostSet hosts, Inventory inventory, CancellationToken cancellationToken)
    {
        var evaluated = await Task.WhenAll(
            inventory
                .Hosts.Where(entry => entry.Kind != HostEntry.Local)
                .Select(async entry =>
                    Evaluate(inventory, entry, await new HostProbe(hosts[entry.Name]).AddressesAsync(cancellationToken))
                )
        );
        if (evaluated.FirstOrDefault(finding => finding is not null) is { } elsewhere)
        {
            throw new DrException(ErrorCode.Failed, elsewhere.Message, elsewhere.Hint);
        }
    }

    /// <param name="there">The machine's own addresses; empty if unknown.</param>
    /// <returns>Null if it is the intended machine, or if that cannot be determined.</returns>
    public static Finding? Evaluate(Inventory inventory, HostEntry entry, IReadOnlyCollection<IPAddress> there) =>
        Wanted(inventory, entry) is not { } address
        || there.Count == 0
        || IPAddress.IsLoopback(address)
        || there.Contains(address)
            ? null
            : new Finding(
                Severity.Critical,
                Codes.Host.Elsewhere,
                entry.Name,
                $"the machine that answers as {entry.Name} does not have the address {address}: it is a different machine",
                $"compare address and `ssh` of {entry.Name} in the inventory, and your ssh configuration, with `ip address` on that machine; "
                    + "behind NAT, `address` is the machine's own address and `ssh.address` is the one to connect to"
            );

    /// <summary>Null if only host names are known.</summary>
    private static IPAddress? Wanted(Inventory inventory, HostEntry entry)
    {
        var member = inventory.Etcd?.Members.FirstOrDefault(member => member.Host == entry.Name);
        // why: a local host without a member is a folder of this machine, whatever its address
        return member is null && entry.Kind == HostEntry.Local
            ? null
            : new[] { member?.ClientUrl.Host, entry.Address }
                .Select(text => IPAddress.TryParse(text?.Trim('[', ']'), out var address) ? address : null)
                .FirstOrDefault(address => address is not null);
    }
}
