using Dr.Findings;
using Dr.Modules.Measurements;
using Dr.Modules.Topology;
using Dr.Sources.Machines.Grading;
using Dr.Sources.Machines.Planning;

namespace Dr.Sources.Machines.Tests.Grading;

public sealed class VersionGradingTests
{
    private static readonly HostMeasurement s_host = new("a", ["etcd", "master"])
    {
        Docker = new DockerFacts("19.03.15", "overlay2"),
        EtcdVersion = "3.5.16",
        ApiServerVersion = "1.20.2",
        KubeletVersion = "1.19.16",
    };

    private static readonly EtcdSourceFacts s_source = new()
    {
        Revision = 1,
        DbSize = 1,
        SnapshotSize = 1,
        KubernetesVersion = "v1.20.15+k3s1",
    };

    [Theory]
    [InlineData("19.03", false)]
    [InlineData("19.03.15", false)]
    [InlineData("19.03.1", true)]
    [InlineData("20.10", true)]
    public void A_wanted_version_matches_all_versions_that_it_is_a_prefix_of(string docker, bool isReported) =>
        Assert.Equal(isReported, Evaluate(new WantedVersions(Docker: docker)).Count > 0);

    [Fact]
    public void A_version_mismatch_is_reported_with_both_versions_and_the_setting_to_change()
    {
        var finding = Assert.Single(Evaluate(new WantedVersions(Etcd: "3.4")));

        Assert.Equal("etcd of a is 3.5.16; the inventory wants 3.4", finding.Message);
        Assert.Contains("versions", finding.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public void Kubernetes_must_match_the_captured_version_unless_the_inventory_names_another()
    {
        Assert.Equal(
            "kubelet of a is 1.19.16; the captured cluster had 1.20",
            Assert.Single(Evaluate(new WantedVersions(), s_source)).Message
        );
        Assert.Equal(
            "kube-apiserver of a is 1.20.2; the inventory wants 1.19",
            Assert.Single(Evaluate(new WantedVersions(Kubernetes: "1.19"), s_source)).Message
        );
    }

    [Fact]
    public void Unknown_versions_are_not_compared()
    {
        Assert.Empty(Evaluate(new WantedVersions(), s_source with { KubernetesVersion = null }));
        Assert.Empty(VersionGrading.Evaluate(new WantedVersions("1.0", "1.0", "1.0"), [new("b", ["worker"])], null));
    }

    private static List<Finding> Evaluate(WantedVersions wanted, EtcdSourceFacts? source = null) =>
        [.. VersionGrading.Evaluate(wanted, [s_host], source)];
}
