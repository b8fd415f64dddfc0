using System.Globalization;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Etcd.Planning;

namespace Dr.Sources.Etcd.Replacement;

/// <summary>Takes the dead member out of the cluster's list.</summary>
internal sealed class RemoveAction(TimeProvider clock) : IStepAction
{
    public string Name => MemberSteps.Remove;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var member = context.Plan.RequiredMember.On(context.Step.Host!);
        if (member.OldId is null)
        {
            return StepOutcome.Of($"the cluster did not list {member.Name}");
        }

        var id = ulong.Parse(member.OldId, NumberStyles.HexNumber, CultureInfo.InvariantCulture);
        using var running = RunningMembers.Of(context.Plan, clock);
        await running.ChangeAsync(
            members => members.All(listed => listed.ID != id),
            leader => leader.RemoveMemberAsync(id, cancellationToken),
            cancellationToken
        );
        return StepOutcome.Of($"{member.OldId} is removed");
    }
}

/// <summary>Adds the member to the cluster again, as a learner.</summary>
internal sealed class AddAction(TimeProvider clock) : IStepAction
{
    public string Name => MemberSteps.Add;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var entry = context.Plan.Inventory.RequiredEtcd.MemberOn(context.Step.Host!);
        var url = EtcdPlanner.Text(entry.PeerUrl);
        using var running = RunningMembers.Of(context.Plan, clock);
        var listed = await running.ChangeAsync(
            members => members.Any(member => member.PeerURLs.Contains(url)),
            leader => leader.AddLearnerAsync(entry.PeerUrl, cancellationToken),
            cancellationToken
        );
        var added = listed.First(member => member.PeerURLs.Contains(url));
        return StepOutcome.With($"{added.ID:x16} at {url}", new AddedMember($"{added.ID:x16}"), []);
    }
}

/// <summary>The id that the cluster gave the member, 16 hex digits.</summary>
internal sealed record AddedMember(string Id)
{
    /// <summary>The member that was added on the current step's host.</summary>
    public static AddedMember Of(StepContext context) =>
        context.Facts<AddedMember>(RestoreStep.IdOn(context.Step.Host!, MemberSteps.Add));

    public ulong Number => ulong.Parse(Id, NumberStyles.HexNumber, CultureInfo.InvariantCulture);
}
