using Dr.Errors;
using Dr.Infrastructure.KeyMaterial;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Keys.Planning;

namespace Dr.Application.Tests.Planning;

public sealed class KeysStepsTests
{
    private const string Link = "/etc/kubernetes/pki/current";

    [Theory]
    [InlineData("ca.crt", "/srv/one/root/etc/kubernetes/pki/ca.crt")]
    [InlineData("/opt/pki", "/srv/one/root/opt/pki")]
    [InlineData("../../../../../../home/dr/.ssh", "/srv/one/root/home/dr/.ssh")]
    public void No_captured_link_leads_out_of_the_folder_of_a_local_host(string target, string expected)
    {
        var local = new HostEntry("one", "127.0.0.1", HostEntry.Local, "/srv/one");
        var machine = new HostEntry("two", "10.0.0.2", HostEntry.OverSsh, "/var/lib/dr");

        Assert.Equal(expected, KeyPaths.TargetOn(local, Link, target));
        Assert.Equal(target, KeyPaths.TargetOn(machine, Link, target));
    }

    [Fact]
    public void Keys_that_a_point_lacks_are_no_reason_to_restore_older_data()
    {
        var bundles = new Dictionary<string, IReadOnlyList<string>> { ["etcd"] = ["host-1"] };
        var inventory = Plans.Inventory() with { Keys = new KeysInventory { Bundles = bundles } };

        var refused = Assert.Throws<DrException>(() =>
            KeysPlanner.Add(Plans.Of(inventory: inventory), new KeyFacts { Bundles = [] }, [])
        );

        Assert.Contains("restore etcd from an older point", refused.Hint, StringComparison.Ordinal);
        Assert.Contains("--only keys", refused.Hint, StringComparison.Ordinal);
    }
}
