using Dr.Errors;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Recovery.Running;

namespace Dr.Application.Recovery;

/// <summary>Ends a rollback that another one undoes. It may have been killed, and still claim its hosts.</summary>
public static class UndoneRun
{
    /// <summary>Does nothing unless the plan undoes a run.</summary>
    /// <exception cref="LeaseHeldException">A process still works on that run.</exception>
    public static async Task TakeOverAsync(RestorePlan plan, RestoreSetup setup, CancellationToken cancellationToken)
    {
        if (plan.Inventory.Rollback?.Undoes is not { } run)
        {
            return;
        }

        var (folder, undone) = RunFolder.Find(setup.RunsFolder, run);
        using var journal = folder.OpenJournal(run);
        await File.WriteAllTextAsync(MarkerIn(folder), $"{plan.Run}", cancellationToken);

        // If the undo needs a host that cannot be released, its own claim reports that.
        await ClaimedHosts.ReleaseAsync(undone, setup.Clock, cancellationToken);
    }

    /// <exception cref="DrException">Its undo has started, so its journal no longer describes the application.</exception>
    public static void RefuseResume(RunId run, RunFolder folder)
    {
        if (File.Exists(MarkerIn(folder)))
        {
            var undo = File.ReadAllText(MarkerIn(folder));
            throw new DrException(
                ErrorCode.Usage,
                $"cannot resume {run}: it is undone by {undo}",
                $"run `dr-restore resume {undo}` if that has not finished, or start a new rollback"
            );
        }
    }

    private static string MarkerIn(RunFolder folder) => Path.Combine(folder.Path, "undone-by");
}
