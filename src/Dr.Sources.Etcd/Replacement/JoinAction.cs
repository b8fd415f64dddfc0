using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Topology;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Etcd.Client.Wire;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Etcd.Recovery;

namespace Dr.Sources.Etcd.Replacement;

/// <summary>Starts the member with the cluster's current member list. etcd refuses to join if the two lists differ.</summary>
internal sealed class JoinAction(HostSet hosts, TimeProvider clock) : IStepAction
{
    public string Name => MemberSteps.Start;

    public string Phase => Phases.Restore;

    // A member started by an earlier process may have exited since.
    public bool RerunOnResume => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var plan = context.Plan;
        var entry = plan.Inventory.RequiredEtcd.MemberOn(context.Step.Host!);
        using var running = RunningMembers.Of(plan, clock);
        var added = AddedMember.Of(context);
        var listed = await running.ListAsync(cancellationToken);
        string InitialCluster(string name) =>
            string.Join(
                ',',
                listed.SelectMany(member => member.PeerURLs.Select(url => $"{NameOf(member, name, added)}={url}"))
            );
        await MemberLaunch.StartAsync(plan, entry, hosts[entry.Host], InitialCluster, cancellationToken);
        return StepOutcome.Of($"{entry.Name} joins {EtcdPlanner.Text(entry.PeerUrl)}");
    }

    // A member that never started has no name, but --initial-cluster requires one.
    private static string NameOf(Member member, string name, AddedMember added) =>
        member.ID == added.Number ? name
        : member.Name.Length > 0 ? member.Name
        : $"{member.ID:x16}";
}
