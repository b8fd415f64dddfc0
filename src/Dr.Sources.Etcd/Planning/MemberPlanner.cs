using Dr.Errors;
using Dr.Infrastructure.Wording;
using Dr.Modules.Topology;
using Dr.Recovery;

namespace Dr.Sources.Etcd.Planning;

/// <summary>Plans the replacement of dead members. Facts in, plan out: no clock, no disk, no network.</summary>
public static class MemberPlanner
{
    /// <param name="members">The members to replace.</param>
    /// <param name="tools">The etcd tools, by host.</param>
    /// <exception cref="DrException">The others have no quorum, or a member is still running and --in-place is not set.</exception>
    public static RestorePlan Add(
        RestorePlan plan,
        IReadOnlyList<EtcdMemberEntry> members,
        LivingCluster running,
        IReadOnlyDictionary<string, EtcdToolFacts> tools
    )
    {
        Refuse(plan, members, running);
        var (quota, quotaWhy) = QuotaRule.Decide(running.Source, plan.Inventory.RequiredEtcd.QuotaBytes);
        var v2 = V2Rule.Decide(running.Source, plan.Inventory.RequiredEtcd, tools.Values);
        IReadOnlyList<Decision> decisions =
        [
            new(
                "quorum",
                $"{running.Serving} of the {running.Others} others serve; {running.Quorum} are needed meanwhile",
                "nothing is restored or rolled back: the other members keep serving"
            ),
            .. members.Select(member => Removed(member, running)),
            new(
                "added as",
                "a learner, promoted once it has all data",
                "a voter without data would raise the quorum before it can help to reach it"
            ),
            new Decision("quota", HumanText.Capacity(quota), quotaWhy).AsDetail(),
            .. v2 is null ? [] : new[] { v2.Value.Decision },
        ];
        var replaced = members.Select(member => new ReplacedMember(
            member.Name,
            member.Host,
            running.OldIds.GetValueOrDefault(member.Name),
            tools[member.Host]
        ));
        return plan.With(decisions, MemberSteps.For(plan, members)) with
        {
            Member = new MemberPlan([.. replaced], running.Source.Revision, quota, running.Source.DbSize)
            {
                ServesV2 = v2 is { Serves: true },
            },
        };
    }

    /// <inheritdoc cref="Add"/>
    public static void Refuse(RestorePlan plan, IReadOnlyList<EtcdMemberEntry> members, LivingCluster running)
    {
        var names = string.Join(" and ", members.Select(member => member.Name));
        if (running.Serving < running.Quorum && running.Serving + running.Answering.Count >= running.Quorum)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"cannot replace {names} at once: {running.Serving} other members are serving, and {running.Quorum} must agree to the change",
                "replace them one at a time, the dead ones first"
            );
        }

        if (running.Serving < running.Quorum)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"cannot replace {names}: {running.Serving} of the {running.Others} other members are serving, and {running.Quorum} are needed",
                "the quorum is lost: `dr-restore run --from-survivors --inventory FILE --in-place` rebuilds all members from the best survivor"
            );
        }

        // etcd refuses to add a member while a listed one is unreachable, so all dead members are removed first.
        if (running.Silent.Count > 0)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"cannot replace {names} alone: etcd accepts no new member while others are not serving ({string.Join(" and ", running.Silent)})",
                WithSilent(plan, members, running)
            );
        }

        // etcd allows one learner at a time, and would report this only after the dead member is removed.
        if (running.Learners.Count > 0)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"cannot replace {names}: the cluster already has a learner ({string.Join(", ", running.Learners)}), and etcd allows only one",
                $"promote it (`etcdctl member promote {running.Learners[0]}`), or remove it: `etcdctl member remove {running.Learners[0]}`"
            );
        }

        if (running.Answering.Count > 0 && !plan.Kind.StopsOldCluster)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"{string.Join(" and ", running.Answering)} answers: it is not dead",
                "check the name; to replace it anyway, use `--in-place`, which stops it and moves its data aside"
            );
        }
    }

    private static string WithSilent(RestorePlan plan, IReadOnlyList<EtcdMemberEntry> members, LivingCluster running)
    {
        var known = plan.Inventory.RequiredEtcd.Members.Select(member => member.Name);
        var all = members.Select(member => member.Name).Concat(running.Silent);
        // If a replacement machine has a new address, only the name links etcd's member to the inventory.
        return running.Silent.Except(known).FirstOrDefault() is { } unknown
            ? $"the inventory has no {unknown}: if the new machine takes its place, call it {unknown} there; if it is a leftover, `etcdctl member remove ID`"
            : $"start them, or replace all of them together: `dr-restore replace {string.Join(' ', all)} --inventory FILE`";
    }

    private static Decision Removed(EtcdMemberEntry member, LivingCluster running) =>
        running.OldIds.TryGetValue(member.Name, out var id)
            ? new($"{member.Name} removed first", id, "a member that lost its data must not rejoin with its old id")
            : new($"{member.Name} removed first", "nothing", $"the cluster does not list {member.Name}");
}
