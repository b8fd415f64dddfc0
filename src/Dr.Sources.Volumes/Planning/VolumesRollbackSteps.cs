using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Planning;

/// <summary>What a rollback adds to the steps and decisions of a restore of volumes. Pure.</summary>
internal static class VolumesRollbackSteps
{
    public const string Discard = "volumes/discard";
    public const string Prefill = "volumes/prefill";
    public const string Prestore = "volumes/prestore";
    public const string Backup = "volumes/backup";

    private const string OnlyStores = "nothing to undo: it only adds a backup";

    /// <summary>The claims that have a volume now, whose files the run replaces.</summary>
    public static List<PlannedClaim> ReplacedClaims(this RestorePlan plan) =>
        [.. plan.Claims!.Where(claim => claim is { Binding: ClaimBinding.Exists, Volume: not null, HasFiles: true })];

    /// <summary>The names of those, and of the claims that the run deletes.</summary>
    public static List<string> ClaimsToStore(this RestorePlan plan) =>
        [
            .. plan.ReplacedClaims().Select(claim => claim.Name),
            .. plan.LaterClaims!.Where(claim => claim.IsStored).Select(claim => claim.Name),
        ];

    public static RestorePlan Add(RestorePlan plan)
    {
        List<RestoreStep> steps = plan.Volumes is { } volumes ? [.. Restoring(plan, volumes)] : [];
        if (plan.Inventory.Rollback!.Undoes is { } undone)
        {
            var discard = new RestoreStep(
                Discard,
                $"remove the staged files and helper pods of {undone}",
                [],
                "nothing to undo"
            );
            steps =
            [
                discard.AfterBarriers(PlanBarrier.Claimed).BeforeBarriers(PlanBarrier.Staged),
                .. steps.Select(step => step with { After = [.. step.After, Discard] }),
            ];
        }

        var staging = steps.FindAll(step => step.HoldsUp.Contains(PlanBarrier.Staged));
        return plan.With(
            [.. Decisions(plan)],
            [.. staging, .. plan.ClaimsToStore().Count > 0 ? Storing(staging) : [], .. steps.Except(staging)]
        );
    }

    private static List<RestoreStep> Restoring(RestorePlan plan, VolumesRestorePlan volumes)
    {
        var steps = VolumesSteps.For(plan, volumes).ToList();
        if (volumes.Fills.Count > 0)
        {
            var prefill = new RestoreStep(
                Prefill,
                "stage and verify files through helper pods",
                [],
                $"delete the pods dr-fill-*, and the directories .dr-restore-{plan.Run} in their volumes"
            );
            steps.Add(
                prefill.AfterBarriers(PlanBarrier.Claimed, PlanBarrier.ClaimsHeld).BeforeBarriers(PlanBarrier.Staged)
            );
        }

        var last = volumes.Databases.Count > 0 ? VolumesSteps.Databases : VolumesSteps.Finish;
        return
        [
            .. steps,
            new RestoreStep(Backup, "back up the restored files", [last], OnlyStores).AfterBarriers(
                PlanBarrier.Finished,
                PlanBarrier.WorkloadsAwaited
            ),
        ];
    }

    // The first backup comes last before the stop, so that little is left for the second.
    private static List<RestoreStep> Storing(List<RestoreStep> staging) =>
        [
            new RestoreStep(
                Prestore,
                "back up the present files while the application runs",
                [.. staging.Select(step => step.Id)],
                OnlyStores
            )
                .AfterBarriers(PlanBarrier.Claimed)
                .BeforeBarriers(PlanBarrier.Staged),
            new RestoreStep(StoredClaims.Step, "store the present files of the stopped application", [], OnlyStores)
                .AfterBarriers(PlanBarrier.Staged, PlanBarrier.ServicesStopped)
                .BeforeBarriers(PlanBarrier.PresentStored, PlanBarrier.StateRestored),
        ];

    private static IEnumerable<Decision> Decisions(RestorePlan plan)
    {
        var volumes = plan.Volumes ?? new(false, [], []);
        var kept = plan.Claims!.Where(claim =>
            claim is { Binding: ClaimBinding.Exists, Volume: not null, HasFiles: false }
        );
        var why = plan.Inventory.Rollback!.Undoes is { } undone
            ? $"{undone} has replaced none"
            : "dr.yaml does not protect it";
        return
        [
            .. volumes.Destinations().Select(target => DecisionOf(plan, target.Snapshot)),
            .. kept.Select(claim => new Decision($"volume {claim.Name}", "KEEPS its present files", why)),
            .. volumes.Databases.Select(VolumesPlanner.DecisionOf),
        ];
    }

    private static Decision DecisionOf(RestorePlan plan, VolumeSnapshot snapshot)
    {
        var present = plan.ClaimsToStore().Contains(snapshot.Name)
            ? "its present files are stored first, for the undo"
            : "it has no bound claim now; any files in its volume are moved aside";
        return new(
            $"volume {snapshot.Name}",
            $"gets {HumanText.Size(snapshot.Bytes)}, and LOSES all that was written since {HumanText.Time(plan.RequiredVolumes.MomentOf(snapshot))}",
            plan.RequiredVolumes.WhyStagedLate(snapshot.Name) is { } why
                ? $"{present}; it is restored while the application is DOWN, because {why}"
                : present
        );
    }
}
