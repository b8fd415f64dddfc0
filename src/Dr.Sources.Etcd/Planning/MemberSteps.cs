using Dr.Modules.Topology;
using Dr.Recovery;

namespace Dr.Sources.Etcd.Planning;

/// <summary>The steps that replace dead members of a running cluster. Action names match the providers.</summary>
public static class MemberSteps
{
    public const string Preflight = "member/preflight";
    public const string Fence = "member/fence";
    public const string Remove = "member/remove";
    public const string Add = "member/add";
    public const string Start = "member/start";
    public const string Promote = "member/promote";
    public const string Verify = "member/verify";

    internal static IReadOnlyList<RestoreStep> For(RestorePlan plan, IReadOnlyList<EtcdMemberEntry> members)
    {
        List<RestoreStep> steps =
        [
            new(Preflight, "check the other members and measure the hosts", [], "nothing to undo: it only reads"),
            HostSteps.Claiming([Preflight]),
            .. members.Select(member => Stopped(plan, member)),
        ];
        // Each membership change needs a quorum, and etcd allows one learner at a time.
        IReadOnlyList<string> after = [.. members.Select(member => At(Fence, member))];
        foreach (var member in members)
        {
            var title = $"remove {member.Name} from the cluster";
            steps.Add(
                RestoreStep.On(member.Host, Remove, title, after, Resume(plan)).AfterBarriers(PlanBarrier.HostsPrepared)
            );
            after = [At(Remove, member)];
        }

        const string TakeBack = "etcdctl member remove ID";
        foreach (var member in members)
        {
            var host = member.Host;
            var name = member.Name;
            steps.AddRange([
                RestoreStep.On(host, Add, $"add {name} as a learner", after, TakeBack),
                RestoreStep.On(host, Start, $"start {name}", [At(Add, member)], $"stop etcd on {host}"),
                RestoreStep.On(host, Promote, $"promote {name} once it has caught up", [At(Start, member)], TakeBack),
            ]);
            after = [At(Promote, member)];
        }

        steps.Add(
            new RestoreStep(
                Verify,
                "prove that all members agree",
                after,
                "delete the key dr/canary/RUN, if it is there"
            ).BeforeBarriers(PlanBarrier.StateRestored)
        );
        steps.Add(HostSteps.Releasing([Verify]));
        return steps;
    }

    private static string At(string action, EtcdMemberEntry member) => RestoreStep.IdOn(member.Host, action);

    private static string Resume(RestorePlan plan) =>
        $"nothing: the other members serve without it; continue with `dr-restore resume {plan.Run}`";

    private static RestoreStep Stopped(RestorePlan plan, EtcdMemberEntry member) =>
        RestoreStep
            .On(
                member.Host,
                Fence,
                $"stop {member.Name} and move its data aside",
                [HostSteps.Claim],
                $"`mv -T {member.KeptBeside(plan.Run)} {member.DataDirectory}`, if it is there; {EtcdSteps.StartAgain(plan.Inventory)}"
            )
            .BeforeBarriers(PlanBarrier.Fenced);
}
