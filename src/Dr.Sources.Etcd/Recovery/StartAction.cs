using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Topology;
using Dr.Recovery.Running;
using Dr.Sources.Etcd.Planning;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>Starts one member. One that cannot be started is a finding: three of five still make a cluster.</summary>
internal sealed class StartAction(HostSet hosts, TimeProvider clock) : IStepAction
{
    // Longer than the time from a member's first listening to its first answer, which is a quarter of a second for a small database.
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);

    public string Name => EtcdSteps.Start;

    // A member started by an earlier process may have exited since.
    public bool RerunOnResume => true;

    /// <summary>
    /// With the initial corruption check, which kubeadm turns on, a member asks its peers for their hashes before it answers theirs.
    /// Members that start together therefore wait for a timeout of seven seconds for each peer.
    /// </summary>
    public static TimeSpan DelayOf(EtcdInventory etcd, EtcdMemberEntry member) =>
        etcd.Runtime is not null
        || member.Installed?.Settings.Any(flag =>
            flag.Key.EndsWith("initial-corrupt-check", StringComparison.Ordinal) && flag.Value == "true"
        ) == true
            ? s_interval * etcd.Members.TakeWhile(other => other.Host != member.Host).Count()
            : TimeSpan.Zero;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var member = context.Plan.Inventory.RequiredEtcd.MemberOn(context.Step.Host!);
        await Task.Delay(DelayOf(context.Plan.Inventory.RequiredEtcd, member), clock, cancellationToken);
        try
        {
            await MemberLaunch.StartAsync(context.Plan, member, hosts[member.Host], null, cancellationToken);
            return StepOutcome.Of($"{member.Name} serves {EtcdPlanner.Text(member.ClientUrl)}");
        }
        catch (HostException exception)
        {
            return StepOutcome.Of(
                "not started",
                Finding.Of(Severity.Critical, Codes.Etcd.MemberNotStarted, member.Name, exception)
            );
        }
    }
}
