using Dr.Recovery;

namespace Dr.Sources.Volumes.Planning;

/// <summary>The order of a restore of volumes into a running cluster. Pure.</summary>
internal static class VolumesSteps
{
    public const string Stage = "volumes/stage";
    public const string Recover = "volumes/recover";
    public const string Patch = "volumes/patch";
    public const string Place = "volumes/place";

    public const string Fill = "volumes/fill";
    public const string Finish = "volumes/finish";
    public const string Databases = "volumes/databases";
    public const string Prove = "volumes/prove";

    public const string MoveBack = "recreate each PersistentVolume from its file in the run's folder";

    private const string FromStore = "restore the files that the run has stored";

    public static RestoreStep Proving { get; } =
        new(Prove, "check the restic repository and restore a sample", [], "nothing to undo: it only reads");

    public static IEnumerable<RestoreStep> For(RestorePlan plan, VolumesRestorePlan volumes) =>
        [.. ForFiles(plan, volumes), .. ForDatabases(volumes)];

    private static IEnumerable<RestoreStep> ForFiles(RestorePlan plan, VolumesRestorePlan volumes)
    {
        var hosts = volumes.Targets.Select(target => target.Host).Distinct().ToList();
        var patches = volumes.Targets.Any(target => volumes.IsInPlace(target.Snapshot));
        foreach (var step in hosts.SelectMany(host => Placing(plan, host, patches)))
        {
            yield return step;
        }

        if (patches)
        {
            yield return AfterStop(
                new(
                    Patch,
                    "write and verify what differs, and recover the databases",
                    [.. hosts.Select(host => RestoreStep.IdOn(host, Stage))],
                    FromStore
                )
            );
        }

        List<string> after = [.. hosts.Select(host => RestoreStep.IdOn(host, Place))];
        if (volumes.Fills.Count > 0)
        {
            after.Add(Fill);
            yield return Filling();
        }

        yield return new RestoreStep(
            Finish,
            volumes.Targets.Count == 0 && volumes.Fills.Count > 0
                ? "check that the claims have the filled volumes"
                : "point the node affinity of moved volumes at their new nodes",
            after,
            MoveBack
        )
            .AfterBarriers(PlanBarrier.StateRestored, PlanBarrier.ApiReady, PlanBarrier.NodesReplaced)
            .AfterBarriers(volumes.Fills.Count > 0 ? [PlanBarrier.ObjectsWritten] : [])
            .BeforeBarriers(PlanBarrier.WorkloadsCanStart, PlanBarrier.Finished);
    }

    private static IEnumerable<RestoreStep> ForDatabases(VolumesRestorePlan volumes)
    {
        var names = volumes.Databases.SelectMany(database => database.Volumes).ToHashSet();
        if (volumes.Targets.Any(target => names.Contains(target.Snapshot.Name)))
        {
            var staging = volumes.Targets.Select(target => RestoreStep.IdOn(target.Host, Stage)).Distinct();
            yield return new RestoreStep(
                Recover,
                "recover the staged databases, and fill their replicas",
                [.. staging],
                "nothing to undo: it changes only staged files"
            ).BeforeBarriers(PlanBarrier.Staged);
        }

        // Restored objects are compared before this step.
        if (names.Count > 0)
        {
            yield return new RestoreStep(
                Databases,
                "reset the state of each database in the cluster, and wait until it serves",
                [Finish],
                "nothing to undo: a running database writes that state again"
            ).AfterBarriers(PlanBarrier.Finished);
        }
    }

    private static IEnumerable<RestoreStep> Placing(RestorePlan plan, string host, bool patches)
    {
        yield return RestoreStep
            .On(
                host,
                Stage,
                "restore and verify the files beside each volume",
                [],
                $"remove the directories .dr-restore-{plan.Run}* there"
            )
            .AfterBarriers(PlanBarrier.Claimed)
            .BeforeBarriers(PlanBarrier.Staged);

        var isStored = plan.RequiredVolumes.Targets.All(target =>
            target.Host != host || plan.RequiredVolumes.Writes.ContainsKey(target.Snapshot.Name)
        );
        yield return AfterStop(
            RestoreStep.On(
                host,
                Place,
                "put the files in place",
                patches ? [RestoreStep.IdOn(host, Stage), Patch] : [RestoreStep.IdOn(host, Stage)],
                isStored ? FromStore : $"stop the pod, and move the old data back from PATH.before-{plan.Run}"
            )
        );
    }

    private static RestoreStep AfterStop(RestoreStep step) =>
        step.AfterBarriers(
                PlanBarrier.Staged,
                PlanBarrier.ServicesStopped,
                PlanBarrier.Fenced,
                PlanBarrier.PresentStored
            )
            .BeforeBarriers(PlanBarrier.StateRestored);

    private static RestoreStep Filling() =>
        new RestoreStep(
            Fill,
            "restore and verify files through helper pods",
            [],
            "delete the pods and claims dr-fill-* that are left; keep a Lost claim, or its workload gets an empty one"
        )
            .AfterBarriers(PlanBarrier.Claimed, PlanBarrier.Staged, PlanBarrier.ClaimsHeld)
            .AfterBarriers(PlanBarrier.ServicesStopped, PlanBarrier.PresentStored)
            .BeforeBarriers(PlanBarrier.StateRestored);
}
