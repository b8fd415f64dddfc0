using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Etcd.Planning;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>Waits for a majority. The cluster then serves requests, degraded until all members are up.</summary>
internal sealed class QuorumAction(HostSet hosts, RestoreSetup setup) : IStepAction
{
    private const long SlowestBytesPerSecond = 20_000_000;

    public string Name => EtcdSteps.Quorum;

    public bool RerunOnResume => true;

    /// <summary>A member reads its whole database before it serves.</summary>
    public static TimeSpan ReadyWithin(RestoreSetup setup, RestorePlan plan) =>
        setup.ReadyWithinFor(plan) + TimeSpan.FromSeconds(plan.RequiredEtcd.Source.LargestSize / SlowestBytesPerSecond);

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        using var cluster = new RestoredCluster(context.Plan.Inventory, hosts, setup.Clock);
        var within = ReadyWithin(setup, context.Plan);
        var healthy = await cluster.AwaitAsync(cluster.Quorum, within, cancellationToken);
        await cluster.RequireQuorumAsync(healthy, context.Plan, cancellationToken);
        return StepOutcome.Of($"{healthy.Count} of {cluster.Members.Count} members agree on a leader");
    }
}
