using Dr.Application.Configuration;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Etcd.Recovery;

namespace Dr.Sources.Etcd.Tests.Recovery;

/// <summary>etcd listens only on IP addresses, and only on those that it was given.</summary>
public sealed class EtcdServiceDefinitionTests
{
    private static readonly EtcdSourceFacts s_source = new()
    {
        Revision = 1,
        DbSize = 1,
        SnapshotSize = 1,
    };

    [Theory]
    [InlineData("ssh", "10.0.0.11", "http://10.0.0.11:2379,http://127.0.0.1:2379", "http://10.0.0.11:2380")]
    [InlineData("ssh", "fd00::11", "http://[fd00::11]:2379,http://127.0.0.1:2379", "http://[fd00::11]:2380")]
    [InlineData("ssh", "etcd-1.example", "http://0.0.0.0:2379", "http://0.0.0.0:2380")]
    [InlineData("ssh", "127.0.0.1", "http://127.0.0.1:2379", "http://127.0.0.1:2380")]
    [InlineData("local", "127.5.0.1", "http://127.5.0.1:2379", "http://127.5.0.1:2380")]
    [InlineData("local", "10.0.0.11", "http://10.0.0.11:2379", "http://10.0.0.11:2380")]
    public void A_member_listens_on_addresses_that_it_can_bind_and_that_local_clients_use(
        string kind,
        string address,
        string clients,
        string peers
    )
    {
        var plan = Plan(kind, address);
        var member = plan.Inventory.RequiredEtcd.Members[0];

        var arguments = EtcdServiceDefinition.Of(plan, member).Arguments;

        Assert.Contains($"--listen-client-urls={clients}", arguments);
        Assert.Contains($"--listen-peer-urls={peers}", arguments);
        Assert.Contains($"--advertise-client-urls={EtcdPlanner.Text(member.ClientUrl)}", arguments);
        Assert.Contains($"--initial-advertise-peer-urls={EtcdPlanner.Text(member.PeerUrl)}", arguments);
        Assert.Contains(address, member.ClientUrl.Host, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ssh", "etcd-member")]
    [InlineData("local", "etcd-etcd-1")]
    public void On_a_dedicated_machine_a_member_uses_the_unit_that_the_inventory_names(string kind, string name)
    {
        var inventory = Plan(kind, "10.0.0.11").Inventory;
        var etcd = inventory.RequiredEtcd with { Unit = "etcd-member" };

        Assert.Equal(name, EtcdServiceDefinition.Named(inventory with { Etcd = etcd }, etcd.Members[0]).Name);
    }

    private static RestorePlan Plan(string kind, string address)
    {
        var inventory = InventoryFile.Parse(
            $"""
            cluster: production
            hosts:
              - name: etcd-1
                kind: {kind}
                address: "{address}"
                directory: /srv/etcd-1
            """,
            "/etc/dr/inventory.yaml"
        );
        var run = RunId.Parse("run-20261122T031000Z-7f3a9c");
        var plan = RestorePlan.Begin(run, new RestoreOrigin(File: "/snapshot.db"), inventory, DateTimeOffset.UnixEpoch);
        var tools = new EtcdToolFacts("3.5.16", "/usr/bin/etcd", "/usr/bin/etcdutl", CanBump: true);
        return EtcdPlanner.Add(plan, s_source, new Dictionary<string, EtcdToolFacts> { ["etcd-1"] = tools });
    }
}
