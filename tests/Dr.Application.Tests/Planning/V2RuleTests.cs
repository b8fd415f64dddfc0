using Dr.Modules.Topology;
using Dr.Sources.Etcd.Planning;

namespace Dr.Application.Tests.Planning;

public sealed class V2RuleTests
{
    private static readonly EtcdSourceFacts s_source = Plans.Source with { HasV2Keys = true };

    [Theory]
    [InlineData("3.4.23", true)]
    [InlineData("3.5.16", true)]
    [InlineData("3.6.0", false)]
    public void Keys_of_the_v2_store_are_restored_if_the_new_servers_have_one(string version, bool comeBack)
    {
        var verdict = V2Rule.Decide(s_source, new EtcdInventory { Members = [] }, [Tools("3.5.16"), Tools(version)]);

        Assert.Equal(comeBack, verdict!.Value.Serves);
        Assert.Equal(!comeBack, verdict.Value.Decision.Value.Contains("NOT restored", StringComparison.Ordinal));
    }

    [Fact]
    public void The_operator_may_disable_the_v2_store()
    {
        var inventory = new EtcdInventory { Members = [], ExtraArguments = [$"{V2Rule.Flag}=false"] };

        Assert.False(V2Rule.Decide(s_source, inventory, [Tools("3.5.16")])!.Value.Serves);
    }

    [Fact]
    public void A_cluster_that_never_had_v2_keys_needs_no_decision_and_no_step()
    {
        Assert.Null(V2Rule.Decide(Plans.Source, new EtcdInventory { Members = [] }, [Tools("3.6.0")]));
        Assert.DoesNotContain(Plans.Of().Steps, step => step.Id == EtcdSteps.V2Keys);
    }

    private static EtcdToolFacts Tools(string version) => new(version, "/usr/bin/etcd", "/usr/bin/etcdutl", true);
}
