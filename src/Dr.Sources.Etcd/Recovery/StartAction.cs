using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Topology;
using Dr.Recovery.Running;
using Dr.Sources.Etcd.Planning;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>Starts one member. One that cannot be started is a finding: three of five still make a cluster.</summary>
internal sealed class StartAction(HostSet hosts) : IStepAction
{
    public string Name => EtcdSteps.Start;

    // A member started by an earlier process may have exited since.
    public bool RerunOnResume => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var member = context.Plan.Inventory.RequiredEtcd.MemberOn(context.Step.Host!);
        try
        {
            await MemberLaunch.StartAsync(context.Plan, member, hosts[member.Host], null, cancellationToken);
            return StepOutcome.Of($"{member.Name} serves {EtcdPlanner.Text(member.ClientUrl)}");
        }
        catch (HostException exception)
        {
            return StepOutcome.Of(
                "not started",
                new Finding(
                    Severity.Critical,
                    "etcd.member-not-started",
                    member.Name,
                    exception.Message,
                    exception.Hint
                )
            );
        }
    }
}
