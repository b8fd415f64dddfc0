using Dr.Findings;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Planning;

/// <summary>A volume that has outlived its claim is not stored before a rollback, which only moves its files aside. Pure.</summary>
internal static class UnstoredFiles
{
    public static IEnumerable<Finding> WarningsOf(RestorePlan rollback) =>
        ClaimsOf(rollback)
            .Select(claim => new Finding(
                Severity.Warning,
                Codes.Volumes.NotCaptured,
                claim.Name,
                $"if its volume {claim.Volume} still has files, {PlaceOf(rollback)} becomes their ONLY copy",
                "keep that directory; the undo does not move them back"
            ));

    /// <summary>The rows of the undo of a rollback that has exchanged files.</summary>
    public static IEnumerable<RestoreItem> RowsAfter(RestorePlan undone) =>
        ClaimsOf(undone)
            .Where(claim => claim.Binding == ClaimBinding.Reattach)
            .Select(claim =>
                new RestoreItem(VolumesFacts.Source, claim.Volume!).AtBest(
                    ItemState.NotRestored,
                    $"it had no claim, so its files were not stored; move them back from {PlaceOf(undone)}"
                )
            );

    // An undo finds such volumes as its rollback has stored them.
    private static IEnumerable<PlannedClaim> ClaimsOf(RestorePlan plan) =>
        plan.Inventory.Rollback!.Undoes is null
            ? plan.Claims!.Where(claim =>
                claim is { HasFiles: true, Binding: ClaimBinding.Reattach or ClaimBinding.Create }
            )
            : [];

    private static string PlaceOf(RestorePlan plan) => $"PATH.before-{plan.Run} or PATH/.dr-before-{plan.Run}";
}
