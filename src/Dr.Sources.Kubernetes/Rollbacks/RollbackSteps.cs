using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Rollbacks;

/// <summary>Adds the steps of a rollback to those of a restore. The workloads start when the load writes them. Pure.</summary>
internal static class RollbackSteps
{
    public const string Save = "objects/save";
    public const string Stop = "objects/stop";
    public const string Remove = "objects/remove";
    public const string Leftovers = "objects/leftovers";
    public const string Images = "objects/images";

    public static RestorePlan AddTo(RestorePlan plan)
    {
        var undo = $"run `{plan.Inventory.Rollback!.UndoOf(plan.Run)}`";
        return plan with { Steps = [.. plan.Steps.SelectMany(step => Expand(step, undo))] };
    }

    private static IEnumerable<RestoreStep> Expand(RestoreStep step, string undo) =>
        step.Id switch
        {
            ObjectsSteps.Rehearse => [step with { Title = "skip the dry run, which the plan has made" }],
            ObjectsSteps.Workloads => [step, .. Stopping(undo), Removing(undo)],
            ObjectsSteps.Claims => [step with { After = [ObjectsSteps.Rehearse], Needs = [PlanBarrier.Claimed] }],
            ObjectsSteps.Secrets or ObjectsSteps.Types => [step with { After = [.. step.After, Remove], Undo = undo }],
            ObjectsSteps.Load =>
            [
                step with
                {
                    Title = "write the objects, and start the workloads",
                    After = [ObjectsSteps.Types],
                    Undo = undo,
                },
            ],
            ObjectsSteps.Verify =>
            [
                step,
                new(Leftovers, "check that no later object is left", [ObjectsSteps.Load], step.Undo),
            ],
            ObjectsSteps.Wait => [step, new(Images, "check the digests of the running images", [step.Id], step.Undo)],
            _ => [step],
        };

    /// <summary>The steps that save and stop an application.</summary>
    public static IEnumerable<RestoreStep> Stopping(string undo) =>
        [
            new RestoreStep(
                Save,
                "save the present objects",
                [ObjectsSteps.Workloads],
                "nothing to undo: the application still runs"
            ).AfterBarriers(PlanBarrier.Claimed, PlanBarrier.Staged, PlanBarrier.ClaimsHeld),
            new RestoreStep(Stop, "stop the workloads", [Save], undo).BeforeBarriers(PlanBarrier.ServicesStopped),
        ];

    private static RestoreStep Removing(string undo) =>
        new RestoreStep(Remove, "delete the objects that were created later", [Stop], undo).AfterBarriers(
            PlanBarrier.PresentStored,
            PlanBarrier.StateRestored
        );
}
