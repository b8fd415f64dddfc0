using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Etcd.Planning;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>
/// Stops etcd on the targets, and fails if a member of the old cluster still responds. An in-place restore moves the old data aside, so
/// nothing is deleted and no old member can start from it.
/// </summary>
internal sealed class FenceAction(HostSet hosts, TimeProvider clock) : IStepAction
{
    public string Name => EtcdSteps.Fence;

    // Hours may pass before a resume. By then the old site may have power again, or another tool may have restarted etcd.
    public bool RerunOnResume => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        // Once the start step has run, the members on the targets belong to this run.
        if (context.HadStarted(EtcdSteps.Start) && context.Before is { } before)
        {
            await RefuseOldAsync(context, cancellationToken);
            return before;
        }

        var plan = context.Plan;
        if (plan is { IsFromSurvivors: true, Kind.IsIsolated: false })
        {
            await ReturnedQuorum.RefuseAsync(plan, clock, cancellationToken);
        }

        var members = plan.Inventory.RequiredEtcd.Members;
        await Task.WhenAll(members.Select(member => StopAsync(plan, member, cancellationToken)));
        var findings = await RefuseOldAsync(context, cancellationToken);
        var kept = plan.Kind.StopsOldCluster ? await KeepBesideAsync(plan, cancellationToken) : [];
        var words = plan.Kind.IsIsolated ? "a rehearsal: the real members may answer" : "no old member answers";
        return StepOutcome.Of(words, [.. findings, .. kept]);
    }

    private async Task StopAsync(RestorePlan plan, EtcdMemberEntry member, CancellationToken cancellationToken)
    {
        var host = hosts[member.Host];
        var service = EtcdServiceDefinition.Named(plan.Inventory, member);
        var runner = EtcdServiceDefinition.RunnerOn(host, plan.Inventory);
        // The preflight found no etcd. Without --in-place, the user has not agreed to stop one that was started since.
        if (
            !plan.Kind.StopsOldCluster
            && await runner.StateAsync(service, cancellationToken) != ServiceState.Stopped
            && !await RestoredData.AreInPlaceAsync(new HostFiles(host), member, plan.Run, cancellationToken)
        )
        {
            throw new DrException(
                ErrorCode.Failed,
                $"etcd is running on {member.Host}, and this run has not started it",
                "find out what uses it; if it is not needed, stop it and disable whatever starts it"
            );
        }

        await runner.StopAsync(service, cancellationToken);
    }

    private async Task<IReadOnlyList<Finding>> RefuseOldAsync(StepContext context, CancellationToken cancellationToken)
    {
        var plan = context.Plan;
        var etcd = context.Plan.Inventory.RequiredEtcd;
        if (plan.Kind.IsIsolated)
        {
            return [];
        }

        var old = new OldMembers(etcd, plan.RequiredEtcd.Source, clock);
        var ours = etcd.Members.Select(member => member.ClientUrl);
        // Members that are waiting for quorum accept connections without responding, at every address that leads to them.
        var findings = context.HadStarted(EtcdSteps.Start)
            ? await old.FindAsync([.. ours], old.Endpoints, cancellationToken)
            : await old.FindAsync([], DetoursOf(context), cancellationToken);
        return findings.FirstOrDefault(finding => finding.Severity == Severity.Critical) is { } answers
            ? throw new DrException(ErrorCode.Failed, answers.Message, answers.Hint)
            : findings;
    }

    // A run started by an earlier release has no detours recorded.
    private static IReadOnlyList<Uri> DetoursOf(StepContext context) =>
        context.Ended[EtcdSteps.Preflight].Facts is null ? [] : context.Facts<Detours>(EtcdSteps.Preflight).Endpoints;

    // Runs only after all members are down, so that a run that fails the fence has moved nothing.
    private async Task<IEnumerable<Finding>> KeepBesideAsync(RestorePlan plan, CancellationToken cancellationToken)
    {
        var kept = await Task.WhenAll(
            plan.Inventory.RequiredEtcd.Members.Select(member =>
                KeptData.MoveAsync(hosts[member.Host], member, plan.Run, cancellationToken)
            )
        );
        return kept.OfType<Finding>();
    }
}
