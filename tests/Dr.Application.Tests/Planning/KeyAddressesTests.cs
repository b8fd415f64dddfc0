using Dr.Infrastructure.KeyMaterial;
using Dr.Modules.Topology;
using Dr.Randomness;
using Dr.Recovery;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Keys.Planning;
using Dr.Sources.Keys.Recovery;
using Dr.Sources.Keys.Tests.Material;

namespace Dr.Application.Tests.Planning;

/// <summary>
/// The old master had 10.0.0.1, and the first of five members of etcd ran there too. Its keys go to host-1 and host-2, and those of a
/// worker to host-3; the new members are on all five hosts.
/// </summary>
public sealed class KeyAddressesTests
{
    private const string Master = "10.0.0.1";

    private static readonly Inventory s_inventory = Plans.Inventory() with
    {
        Keys = new KeysInventory
        {
            Bundles = new Dictionary<string, IReadOnlyList<string>>
            {
                ["master"] = ["host-1", "host-2"],
                ["worker"] = ["host-3"],
            },
        },
    };

    [Theory]
    [InlineData("host-1", "127.0.0.1")]
    [InlineData("host-2", "127.0.0.2")]
    public void Each_master_uses_its_own_address(string host, string address) =>
        Assert.Equal(address, On(host, Plan())[Master]);

    [Fact]
    public void A_worker_uses_the_address_of_a_master_and_not_its_own() =>
        Assert.Equal("127.0.0.1", On("host-3", Plan())[Master]);

    [Fact]
    public void A_worker_keeps_the_address_of_the_old_master_while_that_is_still_a_master()
    {
        var hosts = s_inventory.Hosts.Select(host => host.Name == "host-2" ? host with { Address = Master } : host);

        Assert.False(On("host-3", Plan(s_inventory with { Hosts = [.. hosts] })).ContainsKey(Master));
    }

    [Fact]
    public void An_explicit_address_applies_to_all_hosts_and_an_unchanged_one_is_not_touched()
    {
        var plan = Plan(Naming(("10.0.0.9", "10.66.0.9"), (Master, Master), ("10.0.0.2", "10.66.0.2")));

        Assert.Equal("10.66.0.9", On("host-3", plan)["10.0.0.9"]);
        Assert.False(On("host-1", plan).ContainsKey(Master));
        Assert.False(On("host-1", plan).ContainsKey("10.0.0.2:2379"));
    }

    [Fact]
    public void If_the_point_does_not_record_the_owner_of_an_address_the_inventory_decides()
    {
        Assert.False(On("host-3", Plan(known: null)).ContainsKey(Master));
        Assert.Equal("127.0.0.3", On("host-3", Plan(Naming((Master, KeysInventory.OwnAddress)), known: null))[Master]);
    }

    [Fact]
    public void A_machine_is_moved_by_its_address_and_not_by_its_name() =>
        Assert.False(On("host-1", Plan(known: "master-1")).ContainsKey("master-1"));

    [Fact]
    public void A_master_unit_lists_each_new_etcd_member_once_whatever_replaced_the_old_machines()
    {
        const string Unit =
            "--advertise-address=10.0.0.1 --etcd-servers=https://10.0.0.1:2379,https://10.0.0.2:2379,https://10.0.0.5:2379";
        var move = new BundleMove(On("host-2", Plan()), Plans.Now, new SystemRandomSource());

        var (files, _) = move.Apply([TestAuthority.Text("/etc/systemd/system/kube-apiserver.service", Unit)]);

        Assert.Equal(
            "--advertise-address=127.0.0.2 --etcd-servers=https://127.0.0.1:2379,https://127.0.0.2:2379,https://127.0.0.5:2379",
            TestAuthority.TextOf(files[0])
        );
    }

    [Fact]
    public void A_configuration_of_etcd_names_the_new_peers() =>
        Assert.Equal("127.0.0.3:2380", On("host-1", Plan())["10.0.0.3:2380"]);

    [Theory]
    [InlineData("0.0.0.0")]
    [InlineData("127.0.0.1")]
    public void A_loopback_or_wildcard_address_is_not_remapped(string itself)
    {
        var plan = Plan();
        var member = new RecordedMember("m1", [new Uri($"http://{itself}:2379")]);
        plan = plan with { Keys = plan.Keys! with { Members = [member] } };

        Assert.DoesNotContain($"{itself}:2379", On("host-2", plan).Keys);
        Assert.DoesNotContain(itself, KeyAddresses.Lost(plan));
    }

    [Fact]
    public void An_address_becomes_a_name_only_if_the_inventory_maps_it_to_one()
    {
        var named = s_inventory with
        {
            Hosts = [.. s_inventory.Hosts.Select(host => host with { Address = $"{host.Name}.example" })],
        };

        Assert.DoesNotContain(Master, On("host-1", Plan(named)).Keys);
        Assert.Contains(Master, KeyAddresses.Lost(Plan(named)));
    }

    [Fact]
    public void A_cluster_restored_in_place_keeps_every_address_and_loses_none()
    {
        var hosts = s_inventory.Hosts.Select(host => host with { Address = Old(host.Address) });
        var members = s_inventory.RequiredEtcd.Members.Select(member =>
            member with
            {
                ClientUrl = new Uri(Old($"{member.ClientUrl}")),
                PeerUrl = new Uri(Old($"{member.PeerUrl}")),
            }
        );
        var bundles = new Dictionary<string, IReadOnlyList<string>> { ["master"] = ["host-1"] };
        var plan = Plan(
            s_inventory with
            {
                Hosts = [.. hosts],
                Etcd = s_inventory.RequiredEtcd with { Members = [.. members] },
                Keys = new KeysInventory { Bundles = bundles },
            }
        );

        Assert.All(On("host-1", plan), pair => Assert.Equal(pair.Key, pair.Value));
        Assert.Equal("as captured", KeyAddresses.Decide(plan).Value);
        Assert.Empty(KeyAddresses.Lost(plan));

        static string Old(string address) => address.Replace("127.0.0.", "10.0.0.", StringComparison.Ordinal);
    }

    [Fact]
    public void Keys_for_one_machine_of_a_running_cluster_keep_naming_its_members()
    {
        var one = s_inventory with
        {
            Hosts = [s_inventory.Hosts[1]],
            Etcd = s_inventory.RequiredEtcd with { Members = [s_inventory.RequiredEtcd.Members[1]] },
            Keys = new KeysInventory
            {
                Bundles = new Dictionary<string, IReadOnlyList<string>> { ["master"] = ["host-2"] },
            },
        };
        var plan = Plan(one) with { Etcd = null, Steps = [] };

        var moved = On("host-2", plan);

        Assert.Equal("127.0.0.2", moved[Master]);
        Assert.Equal("10.0.0.1:2379", moved["10.0.0.1:2379"]);
        Assert.Equal("10.0.0.2:2379", moved["10.0.0.2:2379"]);
        Assert.Empty(KeyAddresses.Lost(plan));
    }

    [Fact]
    public void An_address_without_a_successor_is_listed_as_lost_unless_the_inventory_maps_it()
    {
        var plan = Plan(Naming(("10.0.0.4", "10.0.0.4"), ("10.0.0.5", "10.66.0.5")));

        Assert.Equal(["10.0.0.2", "10.0.0.3"], KeyAddresses.Lost(plan));
    }

    [Fact]
    public void A_plan_shows_what_becomes_of_each_address()
    {
        var message = KeyAddresses.Decide(Plan()).Value;

        Assert.Contains("10.0.0.1 becomes that of each host that gets its keys", message, StringComparison.Ordinal);
        Assert.Contains("10.0.0.5:2379 becomes 127.0.0.5:2379", message, StringComparison.Ordinal);
    }

    private static IReadOnlyDictionary<string, string> On(string host, RestorePlan plan) =>
        KeyAddresses.On(plan.Inventory.Host(host), plan);

    private static Inventory Naming(params (string Old, string New)[] addresses) =>
        s_inventory with
        {
            Keys = s_inventory.RequiredKeys with
            {
                Addresses = addresses.ToDictionary(pair => pair.Old, pair => pair.New),
            },
        };

    private static RestorePlan Plan(Inventory? inventory = null, string? known = Master) =>
        Plans.Of(inventory: inventory ?? s_inventory) with
        {
            Keys = new KeysRestorePlan(
                new KeyFacts
                {
                    Bundles =
                    [
                        new BundleFacts("master", "old-1", [], []) { Address = known },
                        new BundleFacts("worker", "old-9", [], []) { Address = "10.0.0.99" },
                    ],
                }
            )
            {
                Members =
                [
                    .. Enumerable
                        .Range(1, 5)
                        .Select(number => new RecordedMember($"m{number}", [new Uri($"https://10.0.0.{number}:2379")])
                        {
                            PeerUrls = [new Uri($"https://10.0.0.{number}:2380")],
                        }),
                ],
            },
        };
}
