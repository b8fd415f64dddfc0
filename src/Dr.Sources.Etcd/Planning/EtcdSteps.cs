using Dr.Modules.Topology;
using Dr.Recovery;

namespace Dr.Sources.Etcd.Planning;

/// <summary>The order of an etcd restore. Names of actions are those of the providers.</summary>
public static class EtcdSteps
{
    public const string Preflight = "etcd/preflight";
    public const string Fence = "etcd/fence";
    public const string Stage = "etcd/stage";
    public const string Inspect = "etcd/inspect";
    public const string Restore = "etcd/restore";
    public const string Start = "etcd/start";
    public const string Quorum = "etcd/quorum";
    public const string Verify = "etcd/verify";
    public const string V2Keys = "etcd/v2-keys";
    public const string Release = "etcd/release";

    /// <summary>A marker file in a member's data directory: this run restored the data and has not finished yet.</summary>
    public static string MarkOf(RunId run) => $"member/.restored-by-{run}";

    internal static IReadOnlyList<RestoreStep> For(RestorePlan plan, EtcdSourceFacts source)
    {
        var inventory = plan.Inventory;
        var members = inventory.RequiredEtcd.Members;
        List<RestoreStep> steps =
        [
            new RestoreStep(
                Preflight,
                "measure and check the hosts",
                [],
                "nothing to undo: it only reads"
            ).BeforeBarriers(PlanBarrier.Checked),
            HostSteps.Claiming([Preflight], $"remove {Files(inventory)}"),
            // Stage first, so that a snapshot that cannot be opened or sent never takes down a running cluster.
            new RestoreStep(
                Stage,
                "open the snapshot once and check its digest",
                [HostSteps.Claim],
                "remove the run's folder"
            ).BeforeBarriers(PlanBarrier.Staged),
            Silence(plan)
                .AfterBarriers(PlanBarrier.Staged, PlanBarrier.ServicesStopped)
                .BeforeBarriers(PlanBarrier.Fenced),
            new(Inspect, "compute the expected state from the snapshot", [Stage], "nothing to undo: it only reads"),
        ];
        steps.AddRange(members.Select(member => Restoring(member, plan.Run)));
        steps.AddRange(members.Select(member => Starting(member, members)));
        steps.Add(new(Quorum, "wait for a quorum", Each(Start, members), "stop all members"));
        steps.Add(
            new RestoreStep(
                Verify,
                "prove the restored cluster",
                [Quorum, Inspect],
                "delete the key dr/canary/RUN, if it is there"
            ).BeforeBarriers(PlanBarrier.StateRestored)
        );
        if (source.HasV2Keys)
        {
            const string Undo = "curl -X DELETE 'http://MEMBER:2379/v2/keys/FOLDER?recursive=true' for each folder";
            steps.Add(
                new RestoreStep(
                    V2Keys,
                    "restore the keys of the v2 store (flannel's networks)",
                    [Verify],
                    Undo
                ).BeforeBarriers(PlanBarrier.StateRestored)
            );
        }

        steps.Add(
            new RestoreStep(
                Release,
                "release the hosts, remove what was staged",
                [steps[^1].Id],
                "nothing to undo"
            ).AfterBarriers(PlanBarrier.Finished)
        );
        return steps;
    }

    /// <summary>How to undo a fence. It also disabled the unit, so a member that is only started would be down after the next reboot.</summary>
    internal static string StartAgain(Inventory inventory) =>
        inventory.RequiredEtcd.Runtime?.StartAgain
        ?? $"enable and start the old etcd again: `systemctl enable --now {inventory.RequiredEtcd.Unit}`";

    private static RestoreStep Silence(RestorePlan plan) =>
        plan.Kind.StopsOldCluster
            ? new(
                Fence,
                "stop the old cluster and move its data aside",
                [Stage],
                $"on each host that has DATADIR.before-{plan.Run}: stop etcd, move DATADIR away if it is there, `mv -T DATADIR.before-{plan.Run} DATADIR`"
                    + (
                        plan.Inventory.RequiredEtcd.Members.Any(member => member.WalDirectory is not null)
                            ? ", and the same for the WAL directory; "
                            : "; "
                    )
                    + $"then {StartAgain(plan.Inventory)}"
            )
            : new(Fence, "make sure that the old cluster is down", [Stage], StartAgain(plan.Inventory));

    private static List<string> Each(string action, IReadOnlyList<EtcdMemberEntry> members) =>
        [.. members.Select(member => RestoreStep.IdOn(member.Host, action))];

    private static string Files(Inventory inventory) =>
        string.Join(", ", inventory.Hosts.Select(host => $"{HostSteps.ClaimFile(host)} on {host.Name}"));

    // The step may fail because the directory holds other data.
    private static RestoreStep Restoring(EtcdMemberEntry member, RunId run) =>
        RestoreStep.On(
            member.Host,
            Restore,
            $"restore {member.Name}'s data",
            [Fence],
            $"remove {member.DataDirectory} on {member.Host}, while {member.Name} is stopped, if it holds {MarkOf(run)}"
        );

    // Members need each other to become ready, and some must not elect a leader while others have no data yet.
    private static RestoreStep Starting(EtcdMemberEntry member, IReadOnlyList<EtcdMemberEntry> all) =>
        RestoreStep
            .On(member.Host, Start, $"start {member.Name}", Each(Restore, all), $"stop {member.Name} on {member.Host}")
            .AfterBarriers(PlanBarrier.FilesPlaced, PlanBarrier.HostsPrepared);
}
