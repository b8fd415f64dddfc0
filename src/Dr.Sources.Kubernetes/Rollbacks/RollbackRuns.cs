using Dr.Errors;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Recovery;

namespace Dr.Sources.Kubernetes.Rollbacks;

/// <summary>The earlier rollbacks of this machine.</summary>
public static class RollbackRuns
{
    /// <summary>Finds the run that a request undoes.</summary>
    /// <returns>Its plan, and the file with the objects that it has saved.</returns>
    /// <exception cref="DrException">It is not a rollback of this application, is still running, or has not changed anything.</exception>
    public static (RestorePlan Plan, string File) FindUndone(string runs, Rollback request, ClusterName cluster)
    {
        var run = request.Undoes!.Value;
        if (!RunFolder.Exists(runs, run))
        {
            throw new DrException(
                ErrorCode.Usage,
                $"there is no run {run} in {runs}",
                "use the machine and the account that ran it, or name a state with --at"
            );
        }

        var (folder, plan) = RunFolder.Find(runs, run);
        var earlier = plan.Inventory.Rollback;
        if (earlier is null || $"{earlier}" != $"{request}" || plan.Inventory.Cluster != cluster)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"{run} is not a rollback of {request} in {cluster}",
                earlier is null ? "name a point or a moment" : $"run `{earlier.UndoOf(run)}`"
            );
        }

        if (
            earlier is { WithFiles: true, Undoes: { } first }
            && RunFolder.Exists(runs, first)
            && !HasReached(runs, first, ObjectsSteps.Verify)
        )
        {
            throw Obstacles.Refusal(
                request,
                $"before {run}, the rollback {first} was half done, so its objects and files may not match",
                $"run `dr-restore resume {run}` if that has not finished; then name a point or a moment"
            );
        }

        if (!request.WithFiles && IsHalfExchanged(folder, plan))
        {
            throw Obstacles.Refusal(
                request,
                $"{run} has not finished replacing the files, so the application would start without them",
                $"remove --no-files, or run `dr-restore resume {run}`"
            );
        }

        return HasReached(runs, run, RollbackSteps.Stop)
            ? (plan, SavedObjects.FileIn(folder.Path))
            : throw new DrException(
                ErrorCode.Usage,
                $"there is nothing to undo: {run} has not stopped or changed the application",
                $"`dr-restore resume {run}` continues it"
            );
    }

    /// <summary>What the application ran before a rollback.</summary>
    public static IReadOnlyList<ImageRun> ImagesBefore(RestorePlan plan) => RollbackChanges.Of(plan).Running;

    private static bool IsHalfExchanged(RunFolder folder, RestorePlan plan)
    {
        using var journal = folder.OpenJournal(plan.Run);
        return plan.Claims?.Any(claim => claim.HasFiles) == true
            && StoredClaims.HasExchangeBegun(plan, journal.Earlier)
            && !journal.Earlier.Any(entry => entry.Step == ObjectsSteps.Load);
    }

    private static bool HasReached(string runs, RunId run, string step)
    {
        using var journal = RunFolder.Find(runs, run).Folder.OpenJournal(run);
        return journal.Earlier.Any(entry => entry.Step == step);
    }
}
