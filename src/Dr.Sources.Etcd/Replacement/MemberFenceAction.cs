using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Topology;
using Dr.Recovery.Running;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Etcd.Recovery;

namespace Dr.Sources.Etcd.Replacement;

/// <summary>Stops the old member and moves its data aside. With that data it would restart under an ID that has been removed.</summary>
internal sealed class MemberFenceAction(HostSet hosts) : IStepAction
{
    public string Name => MemberSteps.Fence;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var plan = context.Plan;
        var member = plan.Inventory.RequiredEtcd.MemberOn(context.Step.Host!);
        var host = hosts[member.Host];
        await EtcdServiceDefinition
            .RunnerOn(host, plan.Inventory)
            .StopAsync(EtcdServiceDefinition.Named(plan.Inventory, member), cancellationToken);
        var kept = await KeptData.MoveAsync(host, member, plan.Run, cancellationToken);
        return kept is null ? StepOutcome.Of($"{member.Host} has no old data") : StepOutcome.Of("stopped", kept);
    }
}
