using Dr.Modules.Measurements;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Machines.Grading;

namespace Dr.Sources.Machines.Tests.Grading;

public sealed class SourceGradingTests
{
    private static readonly EtcdSourceFacts s_source = new()
    {
        Revision = 1,
        DbSize = 1,
        SnapshotSize = 1,
        Members =
        [
            new("a", []) { WalFsyncP99 = 0.002 },
            new("b", []) { WalFsyncP99 = 0.004 },
            new("c", []) { WalFsyncP99 = 0.100 },
        ],
    };

    [Theory]
    [InlineData(7.9, false)]
    [InlineData(8.1, true)]
    public void A_disk_is_compared_with_the_median_of_the_captured_members(double measured, bool isReported)
    {
        HostMeasurement[] hosts = [new("x", ["etcd"]) { SyncP99 = measured }, new("w", ["worker"]) { SyncP99 = 999 }];

        var codes = Evaluate(hosts, s_source).Where(code => code == "source.disk-faster x");

        Assert.Equal(isReported ? 1 : 0, codes.Count());
    }

    [Fact]
    public void Values_that_were_not_recorded_are_not_compared()
    {
        var silent = s_source with { Members = [] };

        Assert.Empty(Evaluate([new("x", ["etcd"]) { SyncP99 = 999 }], silent));
    }

    [Fact]
    public void Fewer_members_than_before_are_reported() =>
        Assert.Contains("source.more-members inventory", Evaluate([], s_source));

    private static IEnumerable<string> Evaluate(IReadOnlyList<HostMeasurement> hosts, EtcdSourceFacts source) =>
        SourceGrading
            .Evaluate(
                new Inventory(ClusterName.Parse("production"), []) { Etcd = new EtcdInventory { Members = [] } },
                hosts,
                source
            )
            .Select(finding => $"{finding.Code} {finding.Subject}");
}
