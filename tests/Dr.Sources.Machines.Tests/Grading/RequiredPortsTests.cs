using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Machines.Grading;

namespace Dr.Sources.Machines.Tests.Grading;

/// <summary>The documented ports match the ports that are checked.</summary>
public sealed partial class RequiredPortsTests
{
    [Fact]
    public void The_documentation_lists_the_same_ports()
    {
        var page = Row()
            .Matches(File.ReadAllText(Page()))
            .SelectMany(row => row.Groups[2].Value.Split(", ").Select(number => $"{row.Groups[1].Value} {number}"));

        Assert.Equal(
            RequiredPorts
                .Table.Select(port => $"{port}")
                .Concat(["TCP 2379", "TCP 2380"])
                .Order(StringComparer.Ordinal),
            page.Order(StringComparer.Ordinal)
        );
    }

    [Fact]
    public void A_member_with_an_IPv6_address_is_probed_at_the_address_without_brackets()
    {
        var host = new HostEntry("etcd-1", "fd00::11", HostEntry.OverSsh, "/var/lib/dr");
        var (clients, peers) = (new Uri("https://[fd00::11]:2379"), new Uri("https://[fd00::11]:2380"));
        var member = new EtcdMemberEntry("etcd-1", host.Name, clients, peers, "/var/lib/dr/etcd/data");
        var etcd = new EtcdInventory { Members = [member] };

        var ports = RequiredPorts.Of(host, new Inventory(ClusterName.Parse("production"), [host]) { Etcd = etcd });

        Assert.All(ports, port => Assert.Equal(host.Address, port.Address));
    }

    private static string Page([CallerFilePath] string file = "") =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(file)!, "../../../deploy/hardware/README.md"));

    [GeneratedRegex(@"^\| (TCP|UDP) \| ([0-9, ]+) \|", RegexOptions.Multiline)]
    private static partial Regex Row();
}
