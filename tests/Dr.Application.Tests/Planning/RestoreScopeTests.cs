using Dr.Application.Configuration;
using Dr.Application.Recovery;
using Dr.Infrastructure.KeyMaterial;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Keys.Planning;
using Dr.Sources.Machines.Planning;
using Dr.Sources.MySql.Planning;

namespace Dr.Application.Tests.Planning;

public sealed class RestoreScopeTests
{
    private static readonly string[] s_held = [RestoreParts.Keys, RestoreParts.Etcd, RestoreParts.MySql];

    private static readonly Inventory s_inventory = Plans.Inventory() with
    {
        Keys = new KeysInventory
        {
            Bundles = new Dictionary<string, IReadOnlyList<string>> { ["etcd"] = ["host-1"], ["sites"] = ["host-5"] },
        },
        Services = new ServicesInventory([
            new ServiceGroup(RoleNames.Master, ["kube-apiserver"]),
            new ServiceGroup(RoleNames.Worker, ["docker"]),
        ]),
    };

    [Fact]
    public void Etcd_alone_is_rolled_back_while_the_API_servers_are_stopped_and_the_workers_keep_running()
    {
        var scope = RestoreScope.Of(
            SourceModules.BuiltInParts,
            s_held,
            s_inventory,
            [RestoreParts.Etcd],
            inPlace: true
        );

        Assert.Equal([RestoreParts.Etcd, RestoreParts.Services], scope.Parts);
        Assert.Equal([RoleNames.Master], scope.Inventory.RequiredServices.Groups.Select(group => group.Role));
    }

    [Fact]
    public void Restoring_from_surviving_etcd_members_stops_only_the_API_servers()
    {
        var inventory = s_inventory with { LoadBalancer = new LoadBalancerInventory("10.0.0.16", []) };

        var scope = RestoreScope.Of(SourceModules.BuiltInParts, [RestoreParts.Etcd], inventory, [], inPlace: true);

        Assert.Equal([RestoreParts.Etcd, RestoreParts.Services], scope.Parts);
        Assert.Equal([RoleNames.Master], scope.Inventory.RequiredServices.Groups.Select(group => group.Role));
    }

    [Theory]
    [InlineData(false, RestoreParts.Etcd)]
    [InlineData(true, RestoreParts.Keys)]
    public void Nothing_is_stopped_that_was_not_requested(bool inPlace, string only) =>
        Assert.Equal([only], RestoreScope.Of(SourceModules.BuiltInParts, s_held, s_inventory, [only], inPlace).Parts);

    [Fact]
    public void Requesting_services_selects_all_service_groups()
    {
        string[] only = [RestoreParts.Etcd, RestoreParts.Services];

        Assert.Equal(
            2,
            RestoreScope
                .Of(SourceModules.BuiltInParts, s_held, s_inventory, only, true)
                .Inventory.RequiredServices.Groups.Count
        );
    }

    [Fact]
    public void A_machine_without_an_etcd_member_may_be_down_during_an_in_place_etcd_restore()
    {
        var (master, worker) = (HostOf(RoleNames.Master), HostOf(RoleNames.Worker));
        var inventory = s_inventory with { Hosts = [.. s_inventory.Hosts, master, worker] };

        var alone = RestoreScope
            .Of(SourceModules.BuiltInParts, s_held, inventory, [RestoreParts.Etcd], inPlace: true)
            .Inventory;
        var whole = RestoreScope.Of(SourceModules.BuiltInParts, s_held, inventory, [], inPlace: true).Inventory;

        Assert.Equal(inventory.Hosts.SkipLast(1), alone.Hosts);
        Assert.Equal(inventory.Hosts, whole.Hosts);
        static HostEntry HostOf(string role) =>
            new(role, "10.0.0.9", HostEntry.OverSsh, "/var/lib/dr") { Roles = [role] };
    }

    [Fact]
    public void A_database_server_keeps_running_while_rows_are_loaded_into_it()
    {
        var inventory = s_inventory with
        {
            MySql = new MySqlInventory { Host = "db-1", User = "root" },
            Services = new ServicesInventory([
                new ServiceGroup(RoleNames.Database, ["mariadb"]),
                new ServiceGroup(RoleNames.Rancher, ["rancher-server"]),
            ]),
        };

        var scope = RestoreScope.Of(SourceModules.BuiltInParts, s_held, inventory, [], inPlace: false);
        var without = RestoreScope.Of(
            SourceModules.BuiltInParts,
            s_held,
            inventory,
            [RestoreParts.Keys, RestoreParts.Services],
            inPlace: false
        );

        Assert.Equal([RoleNames.Rancher], scope.Inventory.RequiredServices.Groups.Select(group => group.Role));
        Assert.Contains(scope.Left, decision => decision.What == "database services");
        Assert.Equal(2, without.Inventory.RequiredServices.Groups.Count);
    }

    [Fact]
    public void If_no_keys_are_restored_the_scope_has_no_keys_section()
    {
        Assert.Null(
            RestoreScope.Of(SourceModules.BuiltInParts, s_held, s_inventory, [RestoreParts.Etcd], false).Inventory.Keys
        );
        Assert.NotNull(RestoreScope.Of(SourceModules.BuiltInParts, s_held, s_inventory, [], false).Inventory.Keys);
    }

    [Theory]
    [InlineData("host-1", "/srv/host-1/root/etc/etcd/server.crt", true)]
    [InlineData("host-1", "/srv/host-1/root/etc/etcd/lost.crt", false)]
    [InlineData("host-1", "/etc/etcd/server.crt", false)]
    [InlineData("host-5", "/srv/host-5/root/etc/etcd/server.crt", false)]
    [InlineData("host-2", "/srv/host-2/root/etc/etcd/server.crt", false)]
    public void A_host_gets_the_files_of_its_own_bundles(string host, string path, bool comes)
    {
        var file = new KeyFileFacts("/etc/etcd/server.crt", KeyKind.Certificate, 1);
        var captured = new KeyFacts { Bundles = [new("etcd", "old", [file], []), new("sites", "old", [], [])] };
        var (keys, entry) = (s_inventory.RequiredKeys, s_inventory.Host(host));

        Assert.Equal(comes, keys.Brings(entry, path, captured));
        Assert.Equal(host != "host-2", keys.Brings(entry, path, null));
    }

    [Theory]
    [InlineData("kubelet", true)]
    [InlineData("kubelet.service", true)]
    [InlineData("flanneld@eth0", true)]
    [InlineData("flanneld", false)]
    [InlineData("kube", false)]
    [InlineData("docker", false)]
    public void A_unit_belongs_only_to_the_bundle_that_has_its_file(string unit, bool comes)
    {
        string[] paths = ["/opt/kubelet.service", "/etc/systemd/system/flanneld@.service", "/etc/default/docker"];
        var files = paths.Select(path => new KeyFileFacts(path, KeyKind.Unit, 1));
        var captured = new KeyFacts { Bundles = [new("etcd", "old", [.. files], []), new("sites", "old", [], [])] };
        var keys = s_inventory.RequiredKeys;

        Assert.Equal(comes, keys.BringsUnit(s_inventory.Host("host-1"), unit, captured));
        Assert.False(keys.BringsUnit(s_inventory.Host("host-5"), unit, captured));
    }
}
