using Dr.Findings;
using Dr.Infrastructure.Wording;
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
        var facts = VolumesFacts.Of(source.Point.Manifest);
        var captured = facts.Snapshots.Select(snapshot => snapshot.Name);

        var absent = source
            .Findings.Where(finding =>
                finding.Code is Codes.Volumes.NotCaptured or Codes.Volumes.Pending or Codes.Volumes.NotProtected
            )
            .ExceptBy(captured, finding => finding.Subject)
            .Where(finding => IsRequested(plan, finding.Subject))
            .Select(finding => NotWritten(plan, finding));
        if (plan.Volumes is not { } volumes)
        {
            return plan.Claims is null ? [new(Part, Part)] : absent;
        }
        var restored = volumes.Destinations().Select(target => target.Snapshot.Name).ToList();
        return
        [
            .. volumes
                .Destinations()
                .Select(target =>
                    WithLoss(
                        plan,
                        target.Snapshot,
                        ItemOf(volumes, target.Snapshot, [.. CompanionsOf(target.Snapshot).Except(restored)])
                    )
                ),
            .. volumes.Homeless.Select(snapshot =>
                NotRestored(snapshot.Name, $"no host of the inventory replaces its node {snapshot.Node}")
            ),
            .. volumes.Skipped.Select(finding => NotWritten(plan, finding)),
            .. absent,
        ];

        IEnumerable<string> CompanionsOf(VolumeSnapshot snapshot) =>
            facts
                .CompanionsOf(snapshot)
                .Concat(DatabasesOn(volumes, snapshot).SelectMany(database => database.Volumes));
    }

    public static IEnumerable<RestoreItem> Rows(RestorePlan plan, RestoreReport report) =>
        plan.Volumes is not { } volumes
            ? plan.Claims is null
                ? [new RestoreItem(Part, Part).Require(report.Volumes is not null, "the repository is damaged")]
                : []
            : volumes
                .Destinations()
                .Select(target =>
                    report.Volumes?.RestoredVolumes.Contains(target.Volume) == true
                        ? Written(volumes, report, target.Snapshot)
                    : CauseOf(report, target.Snapshot.Name) is { } finding ? NotWritten(plan, finding)
                    : NotRestored(target.Snapshot.Name, "its files are not in place")
                )
                .Concat(volumes.Skipped.Select(finding => NotWritten(plan, finding)))
                .Concat(
                    report
                        .OutcomeFindings.Where(finding => finding is { Code: Codes.Volumes.Limit, IsDegrading: true })
                        .Select(finding =>
                            NotRestored(finding.Subject, $"they {(finding.Unsealed ?? finding).Message}")
                        )
                );

    public static IEnumerable<(VolumeSnapshot Snapshot, string Volume)> Destinations(this VolumesRestorePlan volumes) =>
        [
            .. volumes.Targets.Select(target => (target.Snapshot, target.Volume)),
            .. volumes.Fills.Select(fill => (fill.Snapshot, fill.Snapshot.Volume)),
        ];

    /// <summary>Whether a finding says that a volume keeps its surviving files, as requested.</summary>
    public static bool IsSurvival(Finding finding) =>
        finding is { IsDegrading: false, Code: Codes.Volumes.Kept or Codes.Volumes.Reattached };

    // The part that creates a claim reports that it has no files.
    private static bool IsRequested(RestorePlan plan, string name) =>
        plan.Claims is { } claims
            ? !plan.Inventory.RequiredVolumes.KeepsFiles
                && claims.Any(claim => claim.Captured == name && claim.Binding == ClaimBinding.Exists)
            : VolumeSelection.IsRequested(plan.Inventory.RequiredVolumes, name, null);

    private static IEnumerable<PlannedDatabase> DatabasesOn(VolumesRestorePlan volumes, VolumeSnapshot snapshot) =>
        volumes.Databases.Where(database => database.Volumes.Contains(snapshot.Name));

    private static RestoreItem Written(VolumesRestorePlan volumes, RestoreReport report, VolumeSnapshot snapshot)
    {
        var problem = report.OutcomeFindings.FirstOrDefault(finding =>
            finding.IsDegrading && DatabasesOn(volumes, snapshot).Any(database => database.Name == finding.Subject)
        );
        var recovered =
            report
                .Volumes?.Databases?.Where(database => database.Timeline is not null)
                .Select(database => database.Name)
            ?? [];
        if (
            DatabasesOn(volumes, snapshot)
                .Any(database => database.Log?.Replay is not null && !recovered.Contains(database.Name))
        )
        {
            var reason = $"it has the data of its backup, because its log was not replayed: {problem?.Message}";
            return new(Part, snapshot.Name, ItemState.NotChecked)
            {
                Reason = reason,
                Moment = snapshot.WithoutLogs().CapturedAt,
                HasOwnLog = true,
            };
        }

        return new RestoreItem(Part, snapshot.Name).AtBest(
            problem is null ? ItemState.Reached : ItemState.NotChecked,
            problem?.Message
        );
    }

    private static Finding? CauseOf(RestoreReport report, string name) =>
        report.OutcomeFindings.LastOrDefault(finding => finding.Subject == name && finding.IsDegrading)
        ?? report.OutcomeFindings.LastOrDefault(finding => finding.Subject == name);

    // If only missing files were asked for, a volume that is left as it is may have them all.
    private static RestoreItem NotWritten(RestorePlan plan, Finding finding) =>
        IsSurvival(finding)
            ? RestoreItem.Kept(Part, finding.Subject, finding.Message)
            : new RestoreItem(Part, finding.Subject).AtBest(
                finding.Code == Codes.Volumes.Reattached
                || (finding.Code == Codes.Volumes.Kept && plan.RequiredVolumes.KeepsFiles)
                    ? ItemState.NotChecked
                    : ItemState.NotRestored,
                finding.Message
            );

    /// <param name="left">The claims that share a database with it, and are not restored.</param>
    private static RestoreItem ItemOf(
        VolumesRestorePlan volumes,
        VolumeSnapshot snapshot,
        IReadOnlyList<string> left
    ) =>
        new RestoreItem(Part, snapshot.Name)
        {
            Moment = volumes.MomentOf(snapshot),
            HasOwnLog = volumes.HasOnlyLogged(snapshot.Name),
        }
            .AtBest(
                volumes.LogOf(snapshot.Name)?.Shortfall is null ? ItemState.Reached : ItemState.Older,
                volumes.LogOf(snapshot.Name)?.Shortfall
            )
            .AtBest(
                (snapshot.IsStale || snapshot.IsPending) && !volumes.HasOnlyLogged(snapshot.Name)
                    ? ItemState.Older
                    : ItemState.Reached,
                "the point has only its snapshot of an earlier backup"
            )
            .AtBest(
                snapshot.Fallback is null || volumes.HasOnlyLogged(snapshot.Name) ? ItemState.Reached : ItemState.Older,
                snapshot.Fallback
            )
            .AtBest(
                snapshot.IsIncomplete ? ItemState.NotChecked : ItemState.Reached,
                "the backup could not read all its files"
            )
            .AtBest(snapshot.Inconsistency is null ? ItemState.Reached : ItemState.NotChecked, snapshot.Inconsistency)
            .AtBest(snapshot.Doubt is null ? ItemState.Reached : ItemState.NotChecked, snapshot.Doubt)
            .AtBest(
                left.Count == 0 ? ItemState.Reached : ItemState.NotChecked,
                $"its database also has files on {string.Join(", ", left)}, and works only if they are restored from this point too"
            );

    // The user may want the lost files, and not know that the newest backup lacks them. A rollback names its moment.
    private static RestoreItem WithLoss(RestorePlan plan, VolumeSnapshot snapshot, RestoreItem item) =>
        plan.Inventory.Rollback is null or { Data: not null } && snapshot.Life is { Loss: { } loss } life
            ? item.AtBest(
                ItemState.NotChecked,
                $"a backup of {HumanText.Time(life.Since)} found that it {loss.What}; for its earlier files, run `{loss.Command}`"
            )
            : item;

    private static RestoreItem NotRestored(string name, string reason) =>
        new(Part, name, ItemState.NotRestored) { Reason = reason };
}
