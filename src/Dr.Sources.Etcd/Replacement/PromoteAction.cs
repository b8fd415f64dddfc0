using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery.Running;
using Dr.Sources.Etcd.Client;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Etcd.Recovery;

namespace Dr.Sources.Etcd.Replacement;

/// <summary>Promotes the learner as soon as the leader agrees that it has caught up.</summary>
internal sealed class PromoteAction(HostSet hosts, RestoreSetup setup) : IStepAction
{
    private const long SlowestBytesPerSecond = 5_000_000;
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(250);

    public string Name => MemberSteps.Promote;

    // The start step runs again too, and writes the flags that this step removes.
    public bool RerunOnResume => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var outcome = await PromoteAsync(context, cancellationToken);
        var inventory = context.Plan.Inventory;
        var host = context.Step.Host!;
        await MemberLaunch.EndJoinAsync(
            inventory,
            inventory.RequiredEtcd.MemberOn(host),
            hosts[host],
            cancellationToken
        );
        return outcome;
    }

    private async Task<StepOutcome> PromoteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var plan = context.Plan;
        var id = AddedMember.Of(context).Number;
        using var running = RunningMembers.Of(plan, setup.Clock);
        var within =
            setup.ReadyWithinFor(plan) + TimeSpan.FromSeconds(plan.RequiredMember.DbSize / SlowestBytesPerSecond);
        var poll = new Poll(setup.Clock, within, s_pause);
        while (true)
        {
            try
            {
                await running.ChangeAsync(
                    members => members.Any(member => member.ID == id && !member.IsLearner),
                    leader => leader.PromoteAsync(id, cancellationToken),
                    cancellationToken
                );
                return StepOutcome.Of($"caught up after {poll.Elapsed.TotalSeconds:0.0} s");
            }
            catch (EtcdException exception) when (exception.Kind is EtcdErrorKind.LearnerBehind)
            {
                await RefuseDeadAsync(context, cancellationToken);
                if (poll.IsOver)
                {
                    throw;
                }
            }

            context.Report("catching up");
            await poll.PauseAsync(cancellationToken);
        }
    }

    private async Task RefuseDeadAsync(StepContext context, CancellationToken cancellationToken)
    {
        var inventory = context.Plan.Inventory;
        var entry = inventory.RequiredEtcd.MemberOn(context.Step.Host!);
        var services = EtcdServiceDefinition.RunnerOn(hosts[entry.Host], inventory);
        var service = EtcdServiceDefinition.Named(inventory, entry);
        if (await services.StateAsync(service, cancellationToken) != ServiceState.Running)
        {
            var words = (await services.LogEndAsync(service, 1, cancellationToken)).Trim();
            throw new DrException(
                ErrorCode.Failed,
                $"{entry.Name} on {entry.Host} has exited (log: {words})",
                "fix the errors in its log"
            );
        }
    }
}
