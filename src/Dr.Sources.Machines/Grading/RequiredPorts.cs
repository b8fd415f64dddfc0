using Dr.Modules.Measurements;
using Dr.Modules.Topology;
using Dr.Recovery;
using static Dr.Modules.Measurements.PortProtocol;
using static Dr.Modules.Topology.RoleNames;

namespace Dr.Sources.Machines.Grading;

/// <summary>The ports that must be open between hosts. <c>deploy/hardware/README.md</c> documents the same table.</summary>
public static class RequiredPorts
{
    private const int Ssh = 22;
    private static readonly IReadOnlyList<string> s_agents = [RoleNames.Etcd, Master, Worker, RoleNames.Rancher];

    /// <summary>All ports except the etcd members', which come from the inventory.</summary>
    public static IReadOnlyList<RequiredPort> Table { get; } =
    [
        new(Ssh, Tcp, "ssh", All, All) { Owners = ["sshd"], IsVital = false },
        new(80, Tcp, "HTTP", [LoadBalancer], All) { Owners = ["haproxy", "nginx"] },
        new(443, Tcp, "HTTPS", [LoadBalancer], All) { Owners = ["haproxy", "nginx"] },
        new(6443, Tcp, "the API server", [Master], [Master, Worker, RoleNames.Rancher, LoadBalancer])
        {
            Owners = ["kube-apiserver"],
            IsVital = false,
        },
        new(8080, Tcp, "Rancher server", [RoleNames.Rancher], All) { Owners = ["java"] },
        new(18080, Tcp, "Rancher, while its cluster starts", [RoleNames.Rancher], All)
        {
            Owners = ["java"],
            IsVital = false,
        },
        new(9345, Tcp, "Rancher servers among themselves", [RoleNames.Rancher], [RoleNames.Rancher])
        {
            Owners = ["java"],
        },
        Between(2181, "ZooKeeper of Rancher before 1.2"),
        Between(2376, "Docker of Rancher before 1.2"),
        Between(2888, "ZooKeeper's peers of Rancher before 1.2"),
        Between(3888, "ZooKeeper's elections of Rancher before 1.2"),
        Between(6379, "Redis of Rancher before 1.2"),
        new(3306, Tcp, "MySQL", [Database], [RoleNames.Rancher]) { Owners = ["mysqld", "mariadbd"] },
        new(500, Udp, "IPsec key exchange of Rancher's network", s_agents, s_agents) { Owners = ["charon"] },
        new(4500, Udp, "IPsec of Rancher's network", s_agents, s_agents) { Owners = ["charon"] },
    ];

    // The UDP ports are omitted, because only Rancher 1.x networking uses them.
    private static readonly IReadOnlyList<RequiredPort> s_ofKubeadm =
    [
        .. Table.Where(port => port.Protocol == Tcp),
        new(10250, Tcp, "the kubelet", [Master, Worker], [Master]) { Owners = ["kubelet"], IsVital = false },
    ];

    // k3s serves everything from one process, whose name differs between its versions.
    private static readonly IReadOnlyList<RequiredPort> s_ofDistribution =
    [
        .. s_ofKubeadm.Select(port => port with { Owners = [.. port.Owners, "k3s", "k3s-server", "k3s-agent"] }),
        new(2379, Tcp, "etcd's clients", [RoleNames.Etcd], [RoleNames.Etcd, Master]) { Owners = ["etcd"] },
        new(2380, Tcp, "etcd's peers", [RoleNames.Etcd], [RoleNames.Etcd]) { Owners = ["etcd"] },
    ];

    /// <summary>What this host has to serve, and from which address.</summary>
    public static IReadOnlyList<(RequiredPort Port, string Address)> Of(HostEntry host, Inventory inventory)
    {
        var isKubeadm = inventory.HasSection(RestoreParts.Kubeadm);
        var table =
            isKubeadm ? s_ofKubeadm
            : inventory.HasSection(RestoreParts.Distribution) ? s_ofDistribution
            : Table;
        var ofRoles = table
            .Where(port => port.Roles.Intersect(host.Roles).Any())
            .Select(port => port.Number == Ssh ? port with { Number = host.Ssh?.Port ?? Ssh } : port)
            .Select(port => (port, host.Address));
        IReadOnlyList<string> etcdClients = isKubeadm ? [Master] : [RoleNames.Etcd, Master, Worker];
        var ofMembers = (inventory.Etcd?.Members ?? [])
            .Where(member => member.Host == host.Name)
            .SelectMany(member => Member(member, etcdClients));
        return [.. ofRoles, .. ofMembers];
    }

    private static RequiredPort Between(int number, string purpose) =>
        new(number, Tcp, purpose, [RoleNames.Rancher], [RoleNames.Rancher])
        {
            Owners = ["java", "redis-server"],
            IsVital = false,
        };

    private static IEnumerable<(RequiredPort, string)> Member(EtcdMemberEntry member, IReadOnlyList<string> clients) =>
        [
            (
                new(member.ClientUrl.Port, Tcp, "etcd's clients", [RoleNames.Etcd], clients) { Owners = ["etcd"] },
                member.ClientUrl.IdnHost
            ),
            (
                new(member.PeerUrl.Port, Tcp, "etcd's peers", [RoleNames.Etcd], [RoleNames.Etcd]) { Owners = ["etcd"] },
                member.PeerUrl.IdnHost
            ),
        ];
}
