using Dr.Findings;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Machines.Grading;

namespace Dr.Sources.Machines.Tests.Grading;

public sealed class ZoneGradingTests
{
    [Theory]
    [InlineData("a a b b c")]
    [InlineData("a b c d e")]
    [InlineData("a b c")]
    public void Zones_that_tolerate_the_loss_of_any_one_produce_no_finding(string zones) =>
        Assert.Empty(Evaluate(zones));

    [Theory]
    [InlineData("a a a b c", "a")]
    [InlineData("a a b", "a")]
    [InlineData("a a a a a", "a")]
    public void A_zone_that_holds_a_majority_is_reported(string zones, string majority)
    {
        var finding = Assert.Single(Evaluate(zones));

        Assert.Equal(("zones.majority", majority, Severity.Warning), (finding.Code, finding.Subject, finding.Severity));
    }

    [Fact]
    public void The_hint_for_five_members_recommends_a_2_2_1_spread()
    {
        Assert.EndsWith("2/2/1 over zones", Assert.Single(Evaluate("a a a b b")).Hint, StringComparison.Ordinal);
        var unknown = Assert.Single(Evaluate("a a b b -"));
        Assert.Equal(("zones.unknown", Severity.Notice), (unknown.Code, unknown.Severity));
        Assert.EndsWith("members 2/2/1", unknown.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public void A_single_member_has_no_quorum_to_lose() => Assert.Empty(Evaluate("a"));

    private static IEnumerable<Finding> Evaluate(string zones)
    {
        var hosts = zones
            .Split(' ')
            .Select(
                (zone, index) => new HostEntry($"h{index}", "10.0.0.1", "ssh", "/var/lib/dr", zone == "-" ? null : zone)
            )
            .ToList();
        return ZoneGrading.Evaluate(
            new Inventory(ClusterName.Parse("production"), hosts)
            {
                Etcd = new EtcdInventory
                {
                    Members =
                    [
                        .. hosts.Select(host => new EtcdMemberEntry(
                            host.Name,
                            host.Name,
                            new Uri("http://10.0.0.1:2379"),
                            new Uri("http://10.0.0.1:2380"),
                            "/data"
                        )),
                    ],
                },
            }
        );
    }
}
