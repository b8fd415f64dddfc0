using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Planning;

/// <summary>The items and rows of a restore of volumes. Pure.</summary>
internal static class VolumeItems
{
    private const string Part = VolumesFacts.Source;

    public static IEnumerable<RestoreItem> Plan(RestorePlan plan, RestoreSource.FromPoint source)
    {
        if (plan.Volumes is not { } volumes)
        {
            return [new(Part, Part)];
        }
        var captured = VolumesFacts.Of(source.Point.Manifest).Snapshots.Select(snapshot => snapshot.Name);
        var absent = source
            .Findings.Where(finding => finding.Code is "volumes.not-captured" or "volumes.not-protected")
            .ExceptBy(captured, finding => finding.Subject)
            .Where(finding => VolumesPlanner.IsRequested(plan.Inventory.RequiredVolumes, finding.Subject, null));
        return
        [
            .. volumes.Targets.Select(target => ItemOf(target.Snapshot)),
            .. volumes.Homeless.Select(snapshot =>
                NotRestored(snapshot.Name, $"no host of the inventory replaces its node {snapshot.Node}")
            ),
            .. volumes.Skipped.Concat(absent).Select(finding => NotRestored(finding.Subject, finding.Message)),
        ];
    }

    public static IEnumerable<RestoreItem> Rows(RestorePlan plan, RestoreReport report) =>
        plan.Volumes?.Targets.Select(target =>
            new RestoreItem(Part, target.Snapshot.Name).Require(
                report.Volumes?.RestoredVolumes.Contains(target.Volume) == true,
                report.OutcomeFindings.LastOrDefault(finding => finding.Subject == target.Snapshot.Name)?.Message
                    ?? "its files are not in place"
            )
        )
        ?? [new RestoreItem(Part, Part).Require(report.Volumes is not null, "the repository is damaged")];

    private static RestoreItem ItemOf(VolumeSnapshot snapshot) =>
        new RestoreItem(Part, snapshot.Name) { Moment = snapshot.CapturedAt }
            .AtBest(
                snapshot.IsStale ? ItemState.Older : ItemState.Reached,
                "the point has only its snapshot of an earlier backup"
            )
            .AtBest(
                snapshot.IsIncomplete ? ItemState.NotChecked : ItemState.Reached,
                "the backup could not read all its files"
            );

    private static RestoreItem NotRestored(string name, string reason) =>
        new(Part, name, ItemState.NotRestored) { Reason = reason };
}
