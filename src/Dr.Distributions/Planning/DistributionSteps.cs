using Dr.Recovery;

namespace Dr.Distributions.Planning;

/// <summary>The steps before and after the distribution's own reset. Pure.</summary>
public static class DistributionSteps
{
    // The parts of a plan are those that its steps are named after.
    public const string Stage = "etcd/send";
    public const string Members = "etcd/voters";

    public const string Preflight = "distribution/preflight";
    public const string Prepare = "distribution/prepare";
    public const string Start = "distribution/start";
    public const string Compare = "distribution/compare";
    public const string SuspendWebhooks = "distribution/suspend-webhooks";
    public const string Nodes = "distribution/nodes";
    public const string RemoveNodes = "distribution/remove-nodes";
    public const string Verify = "distribution/verify";
    public const string RestoreWebhooks = "distribution/restore-webhooks";
    public const string Unstage = "distribution/unstage";

    private const string ReadOnly = "nothing to undo: it only reads";

    /// <summary>Where the first server keeps the snapshot or the database until the cluster is verified.</summary>
    public static string StagedFile(RestorePlan plan) =>
        $"{DistributionInventory.FirstServerOf(plan.Inventory).Directory}/.dr/{plan.Run}.db";

    public static IReadOnlyList<RestoreStep> For(RestorePlan plan) => [.. Before(plan), .. After()];

    private static IEnumerable<RestoreStep> Before(RestorePlan plan) =>
        [
            new RestoreStep(Preflight, "check the machines and what is installed", [], ReadOnly).BeforeBarriers(
                PlanBarrier.Checked
            ),
            RestoreStep
                .On(
                    DistributionInventory.FirstServerOf(plan.Inventory).Name,
                    Stage,
                    "send the verified datastore",
                    [],
                    $"remove {StagedFile(plan)}"
                )
                .AfterBarriers(PlanBarrier.Claimed)
                .BeforeBarriers(PlanBarrier.Staged),
            .. DistributionInventory
                .NodesOf(plan.Inventory)
                .Select(host =>
                    RestoreStep
                        .On(
                            host.Name,
                            Prepare,
                            "write its files and configuration",
                            [Preflight],
                            $"files and data that were replaced are kept as NAME.before-{plan.Run}"
                        )
                        .AfterBarriers(PlanBarrier.Staged, PlanBarrier.ServicesStopped, PlanBarrier.FilesPlaced)
                        .BeforeBarriers(PlanBarrier.StateRestored)
                ),
            new RestoreStep(
                Start,
                "stop, and print the commands that reset and start the nodes",
                [],
                "stop the nodes again"
            )
            {
                IsManual = true,
            }.AfterBarriers(PlanBarrier.StateRestored),
        ];

    // Nothing is changed through the API before the comparison has shown that this is the restored cluster.
    private static IEnumerable<RestoreStep> After() =>
        [
            new RestoreStep(Compare, "compare the cluster's objects with the point", [Start], ReadOnly),
            new RestoreStep(
                SuspendWebhooks,
                "exempt the recovery from admission webhooks",
                [Compare],
                "remove the match condition dr-restore from each webhook"
            ).BeforeBarriers(PlanBarrier.ApiReady),
            new RestoreStep(
                Nodes,
                "wait for the nodes, and give them their labels and taints",
                [],
                "remove them with kubectl"
            )
                .AfterBarriers(PlanBarrier.ApiReady)
                .BeforeBarriers(PlanBarrier.NodesReplaced),
            new RestoreStep(
                RemoveNodes,
                "remove nodes that no longer exist",
                [Nodes],
                "restart the agent of such a node"
            )
                .AfterBarriers(PlanBarrier.ReadyToReschedule)
                .BeforeBarriers(PlanBarrier.NodesReplaced),
            new RestoreStep(Members, "check the voting members of etcd", [RemoveNodes], ReadOnly).BeforeBarriers(
                PlanBarrier.Finished
            ),
            new RestoreStep(
                Verify,
                "verify that the cluster works",
                [RemoveNodes],
                "delete the pod dr-probe-* in kube-system, if it is there"
            ).AfterBarriers(PlanBarrier.WorkloadsCanStart),
            new RestoreStep(
                RestoreWebhooks,
                "end the exemption from admission webhooks",
                [Verify],
                "nothing to undo"
            ).BeforeBarriers(PlanBarrier.Finished),
            new RestoreStep(
                Unstage,
                "remove the copy of the datastore",
                [Verify, Members],
                "nothing to undo"
            ).BeforeBarriers(PlanBarrier.Finished),
        ];
}
