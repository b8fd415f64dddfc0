using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Planning;

/// <summary>The steps with which a run stores the files that it replaces, and what else a rollback adds to a restore of volumes. Pure.</summary>
internal static class StoringSteps
{
    public const string Discard = "volumes/discard";
    public const string Prefill = "volumes/prefill";
    public const string Prestore = "volumes/prestore";
    public const string Refresh = "volumes/refresh";
    public const string Backup = "volumes/backup";

    private const string OnlyStores = "nothing to undo: it only adds a backup";

    /// <summary>The claims that have a volume now, whose files the run replaces.</summary>
    public static List<PlannedClaim> ReplacedClaims(this RestorePlan plan) =>
        [.. plan.Claims!.Where(claim => claim is { Binding: ClaimBinding.Exists, Volume: not null, HasFiles: true })];

    /// <summary>The claims whose files the run stores. For a rollback, they are those and the ones that it deletes.</summary>
    public static List<string> ClaimsToStore(this RestorePlan plan) =>
        plan.Inventory.Rollback is null
            ? [.. plan.RequiredVolumes.Writes.Values.Select(write => write.Claim)]
            :
            [
                .. plan.ReplacedClaims().Select(claim => claim.Name),
                .. plan.LaterClaims!.Where(claim => claim.IsStored).Select(claim => claim.Name),
            ];

    public static RestorePlan AddToRestore(RestorePlan plan, VolumesRestorePlan volumes) =>
        plan.With(
            [.. VolumesPlanner.Decisions(plan, volumes)],
            volumes.Writes.Count == 0
                ? [.. VolumesSteps.For(plan, volumes)]
                : [Store(), .. VolumesSteps.For(plan, volumes), LastBackup(volumes)]
        );

    public static RestorePlan AddToRollback(RestorePlan plan)
    {
        List<RestoreStep> steps = plan.Volumes is { } volumes ? [.. Restoring(plan, volumes)] : [];
        if (plan.ClaimsToStore().Count > 0)
        {
            var staging = steps.FindAll(step => step.HoldsUp.Contains(PlanBarrier.Staged));
            var prestore = new RestoreStep(
                Prestore,
                "read and back up the present files while the application runs",
                [],
                OnlyStores
            );
            var refresh = new RestoreStep(
                Refresh,
                "back up what has changed meanwhile",
                [Prestore, .. staging.Select(step => step.Id)],
                OnlyStores
            );
            steps =
            [
                .. First(prestore, staging),
                refresh.BeforeBarriers(PlanBarrier.Staged),
                Store(),
                .. steps.Except(staging),
            ];
        }

        if (plan.Inventory.Rollback!.Undoes is { } undone)
        {
            steps = First(
                new(Discard, $"remove the staged files and helper pods of {undone}", [], "nothing to undo"),
                steps
            );
        }

        return plan.With([.. Decisions(plan)], steps);
    }

    private static List<RestoreStep> First(RestoreStep first, List<RestoreStep> others) =>
        [
            first.AfterBarriers(PlanBarrier.Claimed).BeforeBarriers(PlanBarrier.Staged),
            .. others.Select(step => step with { After = [.. step.After, first.Id] }),
        ];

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

        return plan.Inventory.RequiredVolumes.StoresInRun ? steps : [.. steps, LastBackup(volumes)];
    }

    private static RestoreStep Store() =>
        new RestoreStep(StoredClaims.Step, "store the present files of the stopped application", [], OnlyStores)
            .AfterBarriers(PlanBarrier.Claimed, PlanBarrier.Staged, PlanBarrier.ServicesStopped)
            .BeforeBarriers(PlanBarrier.PresentStored, PlanBarrier.StateRestored);

    private static RestoreStep LastBackup(VolumesRestorePlan volumes) =>
        new RestoreStep(
            Backup,
            "back up the restored files",
            [volumes.Databases.Count > 0 ? VolumesSteps.Databases : VolumesSteps.Finish],
            OnlyStores
        ).AfterBarriers(PlanBarrier.Finished, PlanBarrier.WorkloadsAwaited);

    private static IEnumerable<Decision> Decisions(RestorePlan plan)
    {
        var volumes = plan.Volumes ?? new(false, [], []);
        var kept = plan.Claims!.Where(claim =>
            claim is { Binding: ClaimBinding.Exists, Volume: not null, HasFiles: false }
        );
        var why =
            plan.Inventory.Rollback!.Undoes is { } undone ? $"{undone} has replaced none"
            : plan.Inventory.Rollback!.Data is null ? "dr.yaml does not protect it"
            : "the restored state has none";
        return
        [
            .. volumes
                .Destinations()
                .OrderBy(target => target.Snapshot.Name, StringComparer.Ordinal)
                .Select(target => DecisionOf(plan, target.Snapshot)),
            .. kept.Select(claim => new Decision($"volume {claim.Name}", "KEEPS its present files", why)),
            .. volumes.Databases.Select(VolumesPlanner.DecisionOf),
            WriteDecisions.Downtime(volumes),
            .. plan.Inventory.RequiredVolumes.StoresInRun
                ?
                [
                    new Decision(
                        "present files",
                        $"are stored on this machine, in runs/{plan.Run}",
                        "it does not back up this cluster, so the store is only read"
                    ),
                ]
                : Array.Empty<Decision>(),
        ];
    }

    private static Decision DecisionOf(RestorePlan plan, VolumeSnapshot snapshot) =>
        new Decision(
            $"volume {snapshot.Name}",
            $"gets {HumanText.Size(snapshot.Bytes)}, and LOSES all that was written since {HumanText.Time(plan.RequiredVolumes.MomentOf(snapshot))}",
            WriteDecisions.OfRollback(plan.RequiredVolumes, snapshot)
        ).About(
            snapshot,
            hasReason: !plan.RequiredVolumes.Writes.ContainsKey(snapshot.Name)
                || plan.RequiredVolumes.WhyStagedLate(snapshot.Name) is not null
        );
}
