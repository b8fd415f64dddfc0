using System.Net;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Etcd.Services;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>Completes the inventory from the etcd units on its hosts. What the inventory sets is not changed.</summary>
/// <param name="isRunningCluster">Whether the hosts belong to the cluster. If not, a unit that Dr wrote is left over from another run.</param>
internal sealed class InstalledMembers(bool isRunningCluster, TimeProvider clock)
{
    /// <param name="captured">The members of the point, if there is one.</param>
    public async Task<Inventory> ResolveAsync(
        Inventory inventory,
        IEnumerable<RecordedMember> captured,
        CancellationToken cancellationToken
    )
    {
        var etcd = inventory.RequiredEtcd;
        if (etcd.Declared is not null)
        {
            return inventory;
        }

        // A stored plan has no keys, and neither has a kubeadm cluster or a sandbox.
        var members = etcd.MemberKeys is null ? etcd.Members : await ResolveMembersAsync(inventory, cancellationToken);
        var services = members.Select(member => member.Installed).Concat(captured.Select(member => member.Service));
        return inventory with
        {
            Etcd = etcd with
            {
                Members = members,
                Declared = etcd.MemberKeys is null ? null : etcd.Members,
                ElectionTimeout = ElectionTimeout(etcd, services),
            },
        };
    }

    /// <summary>The longest one among the inventory and these members; null if none sets one.</summary>
    public static TimeSpan? ElectionTimeout(EtcdInventory etcd, IEnumerable<MemberService?> services) =>
        services
            .Append(new MemberService(EtcdFlags.OfArguments(etcd.ExtraArguments)))
            .Select(service =>
                int.TryParse(service?.Get("election-timeout"), out var value)
                    ? TimeSpan.FromMilliseconds(value)
                    : (TimeSpan?)null
            )
            .Append(etcd.ElectionTimeout)
            .Max();

    private async Task<IReadOnlyList<EtcdMemberEntry>> ResolveMembersAsync(
        Inventory inventory,
        CancellationToken cancellationToken
    )
    {
        var etcd = inventory.RequiredEtcd;
        var hosts = HostSet.Of(inventory, clock);
        var results = await Task.WhenAll(
            etcd.Members.Select(member => ResolveAsync(inventory, member, hosts[member.Host], cancellationToken))
        );
        // A member on an empty machine must use the ports and the peer protocol of the members whose units are kept.
        var model = results.FirstOrDefault(result => result.IsKept).Member;
        return
        [
            .. results.Select(result =>
                model is null || result.IsKept
                    ? result.Member
                    : result.Member with
                    {
                        ClientUrl = Follow(result.Member, "clientUrl", member => member.ClientUrl),
                        PeerUrl = Follow(result.Member, "peerUrl", member => member.PeerUrl),
                    }
            ),
        ];

        Uri Follow(EtcdMemberEntry member, string key, Func<EtcdMemberEntry, Uri> url) =>
            Sets(etcd, member, key) || Sets(etcd, model, key)
                ? url(member)
                : new UriBuilder(url(model)) { Host = url(member).Host }.Uri;
    }

    private async Task<(EtcdMemberEntry Member, bool IsKept)> ResolveAsync(
        Inventory inventory,
        EtcdMemberEntry member,
        IHost host,
        CancellationToken cancellationToken
    )
    {
        var etcd = inventory.RequiredEtcd;
        try
        {
            if (
                inventory.Host(member.Host).Kind != HostEntry.OverSsh
                || await EtcdUnit.FindAsync(host, etcd.Unit, cancellationToken) is not { } unit
                || (unit.Unit.IsWrittenByDr && !isRunningCluster)
            )
            {
                return (member, false);
            }

            member = member with
            {
                Installed = unit.Service,
                DataDirectory = Sets(etcd, member, "dataDirectory")
                    ? member.DataDirectory
                    : unit.Service.Settings["data-dir"],
                WalDirectory = member.WalDirectory ?? unit.Service.Get("wal-dir"),
            };
            return unit.IsKept
                ? (WithUrls(etcd, member, await new HostProbe(host).AddressesAsync(cancellationToken)), true)
                : (member, false);
        }
        catch (HostException)
        {
            // The preflight reports the host, and the planner reads its unit again.
            return (member, false);
        }
    }

    /// <param name="addresses">Of its machine. A unit that was copied from another machine names that one's.</param>
    internal static EtcdMemberEntry WithUrls(
        EtcdInventory etcd,
        EtcdMemberEntry member,
        IReadOnlyList<IPAddress> addresses
    )
    {
        var service = member.Installed!;
        var isServed = Listeners.Serve(Listeners.Of(service, "listen-client-urls"), member.ClientUrl);
        var client = Advertised("advertise-client-urls")
            .FirstOrDefault(url => url.Scheme == member.ClientUrl.Scheme && !url.IsLoopback);
        var peer = Advertised("initial-advertise-peer-urls")
            .Where(url => !url.IsLoopback || etcd.Members.Count == 1)
            .FirstOrDefault(url => !SetupRule.SetsPeerTls(etcd, member) || url.Scheme == member.PeerUrl.Scheme);
        return member with
        {
            ClientUrl = Sets(etcd, member, "clientUrl") || isServed ? member.ClientUrl : client ?? member.ClientUrl,
            PeerUrl = Sets(etcd, member, "peerUrl") ? member.PeerUrl : peer ?? member.PeerUrl,
        };

        IEnumerable<Uri> Advertised(string flag) =>
            Listeners
                .Of(service, flag)
                .Where(url =>
                    url.IsLoopback || !IPAddress.TryParse(url.IdnHost, out var address) || addresses.Contains(address)
                );
    }

    private static bool Sets(EtcdInventory etcd, EtcdMemberEntry member, string key) =>
        etcd.MemberKeys![member.Name].Contains(key);
}
