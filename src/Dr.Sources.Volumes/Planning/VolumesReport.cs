using Dr.Infrastructure.Wording;
using Dr.Manifests;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Recovery;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Planning;

/// <summary>What the plan and the report of a run say about its volumes. Pure.</summary>
internal static class VolumesReport
{
    public static SourceVerdict? Evaluate(Manifest manifest, RestorePlan plan, RestoreReport report) =>
        report.Volumes is { } volumes
            ? new SourceVerdict(
                Summary(volumes),
                volumes.CheckedPart is not null
                    || volumes.RestoredVolumes.Count
                        == VolumesFacts.Of(manifest).Volumes - (plan.Volumes?.Superseded ?? 0)
            )
            {
                IsEmpty = VolumesFacts.Of(manifest).Files == 0,
                MayBeEmpty = true,
                Times = volumes.Times is { } times
                    ? times with
                    {
                        ControlPlaneSeconds = SecondsOfOthers(plan, report),
                    }
                    : null,
                IsOnlyRead = volumes.Files == 0,
            }
            : null;

    public static IEnumerable<ReportLines> Describe(RestoreReport report) =>
        report.Volumes is { } volumes
            ?
            [
                new(
                    VolumesFacts.Source,
                    [
                        .. ApplicationText.Lines(report.ControlPlaneSeconds, report.Applications),
                        ("volumes", Summary(volumes)),
                        .. (volumes.Consistency ?? []).Select(volume => (volume.Name, volume.Description)),
                        .. (volumes.Databases ?? []).Select(database => (database.Name, database.Description)),
                        .. volumes.OldData.Select(place => ("old data", place)),
                    ]
                )
                {
                    Checked = Checked(volumes),
                    Summary = volumes.OldData.Count == 0 ? [] : [("old data", HumanText.Some(volumes.OldData))],
                },
            ]
            : [];

    /// <summary>A rebuild has one line for all volumes.</summary>
    public static PlanLines? Describe(RestorePlan plan)
    {
        if (plan.Volumes is not { IsRebuild: true } volumes || volumes.Snapshots().ToList() is not [_, ..] snapshots)
        {
            return null;
        }

        var applications = HumanText.Some(
            snapshots.Select(snapshot => snapshot.Application()).Order(StringComparer.Ordinal)
        );
        var size = HumanText.Size(snapshots.Sum(snapshot => snapshot.Bytes));
        var oldest = HumanText.Time(snapshots.Min(volumes.MomentOf));
        return new([])
        {
            Summary =
            [
                (
                    HumanText.Count(snapshots.Count, "volume"),
                    $"{size} of {applications}; the oldest files are of {oldest}"
                ),
                .. Destinations(volumes),
            ],
        };
    }

    /// <summary>A claim as kubectl names it; null for a volume without a claim, and for anything else.</summary>
    public static string? NameOf(string volume) =>
        ClaimName.Find(volume) is { Namespace: not VolumeSnapshot.Unbound } claim && $"{claim}" == volume
            ? $"pvc/{claim}"
            : null;

    private static IEnumerable<(string, string)> Destinations(VolumesRestorePlan volumes)
    {
        var targets = volumes.Targets.ToLookup(target => target.Moves);
        if (targets[true].Any())
        {
            var moves = targets[true].Select(target => $"{target.Node} to {target.Host}").Order(StringComparer.Ordinal);
            yield return (
                "",
                $"they move from {string.Join(", ", moves.Distinct())}; files in their way are kept beside them"
            );
        }

        if (targets[false].Any())
        {
            var names = HumanText.Some(targets[false].Select(target => target.Snapshot.Name));
            yield return ("", $"{names}: a directory that holds data is left as it is");
        }
    }

    private static IEnumerable<string> Checked(VolumesObservation volumes)
    {
        if (volumes.Files > 0)
        {
            yield return $"{HumanText.Count(volumes.Files, "file")} ({HumanText.Size(volumes.Bytes)}) verified";
        }

        var serving = (volumes.Databases ?? []).Where(database => database.IsServing == true).ToList();
        if (serving.Count > 0)
        {
            yield return volumes.Databases!.Count == 1
                ? $"{serving[0].Engine} answers"
                : $"{serving.Count} of {volumes.Databases.Count} databases answer";
        }
    }

    private static double SecondsOfOthers(RestorePlan plan, RestoreReport report) =>
        CriticalPath.Least([
            .. from step in plan.Steps
            where step.Part != VolumesFacts.Source
            join time in report.Steps on step.Id equals time.Step
            select step with
            {
                EstimatedSeconds = time.Seconds,
            },
        ]);

    private static string Summary(VolumesObservation volumes) =>
        (volumes.CheckedPart is { } part ? $"repository checked, part {part} of its data read; a sample of " : "")
        + $"{HumanText.Count(volumes.RestoredVolumes.Count, "volume")} restored: {HumanText.Count(volumes.Files, "file")}, {HumanText.Size(volumes.Bytes)}";
}
