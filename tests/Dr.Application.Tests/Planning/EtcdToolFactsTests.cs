using Dr.Modules.Topology;

namespace Dr.Application.Tests.Planning;

public sealed class EtcdToolFactsTests
{
    [Theory]
    [InlineData("3.6.5", "3.7.0", true)]
    [InlineData("3.5.16", "3.6.5", true)]
    [InlineData("3.6.0", "3.6.5", false)]
    [InlineData("3.6.5", "3.5.16", false)]
    [InlineData("3.4.23", "3.5.16", false)]
    public void A_snapshot_with_a_storage_version_cannot_be_downgraded(string target, string source, bool refused) =>
        Assert.Equal(refused, new EtcdToolFacts(target, "etcd", "etcdutl", true).IsTooOldFor(source));

    [Theory]
    [InlineData("3.6.5", "/usr/bin/etcdctl", true)]
    [InlineData("3.6.5", "/usr/bin/etcdutl", false)]
    [InlineData("3.5.16", "/usr/bin/etcdctl", false)]
    public void Etcdutl_is_required_from_3_6_on(string version, string restorer, bool lacks) =>
        Assert.Equal(lacks, new EtcdToolFacts(version, "etcd", restorer, true).LacksEtcdutl());
}
