using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Etcd.Recovery;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Etcd.Tests.Recovery;

/// <summary>Which clusters a restore from survivors leaves alone, and which only appear to have a quorum.</summary>
[Slow]
public sealed class ReturnedQuorumTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_serving_cluster_is_left_alone_and_a_learner_that_names_a_dead_leader_is_not_a_quorum()
    {
        await using var cluster = await EtcdCluster.StartAsync(new EtcdClusterOptions { Members = 1 }, Cancellation);
        var learner = new Uri((await cluster.AddLearnerAsync(Cancellation)).Endpoint);
        var hosts = cluster.Members.Select(member =>
            $"  - {{name: {member.Name}, address: {member.Address}, directory: /srv/{member.Name}}}\n"
        );
        var inventory = InventoryFile.Parse(
            $"cluster: production\nhosts:\n{string.Concat(hosts)}",
            "/etc/dr/inventory.yaml"
        );
        var (etcd, clock) = (inventory.RequiredEtcd, TimeProvider.System);
        var before = await EtcdConnections.FindStatusAsync(learner, etcd, clock, Cancellation);
        var source = new EtcdSourceFacts
        {
            Revision = before!.Header.Revision,
            DbSize = 1,
            SnapshotSize = 1,
            ClusterId = $"{before.Header.ClusterId:x16}",
        };
        var run = RunId.Parse("run-20261122T031000Z-7f3a9c");
        var origin = new RestoreOrigin(File: "/snapshot.db");
        var plan = RestorePlan.Begin(run, origin, inventory, DateTimeOffset.UnixEpoch) with
        {
            Etcd = new EtcdRestorePlan("", "", 0, 0, source, new Dictionary<string, EtcdToolFacts>()),
        };

        var refused = await Assert.ThrowsAsync<DrException>(() =>
            ReturnedQuorum.RefuseAsync(plan, clock, Cancellation)
        );
        await cluster.KillMemberAsync(0, Cancellation);
        var left = await EtcdConnections.FindStatusAsync(learner, etcd, clock, Cancellation);
        await ReturnedQuorum.RefuseAsync(plan, clock, Cancellation);

        Assert.Contains("has a quorum again", refused.Message, StringComparison.Ordinal);
        Assert.True(left is { IsLearner: true, Leader: not 0 });
    }
}
