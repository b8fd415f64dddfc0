using Dr.Infrastructure.Wording;
using Dr.Manifests;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Recovery;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Planning;

/// <summary>What the report of a run says about its volumes. Pure.</summary>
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
                ),
            ]
            : [];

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
