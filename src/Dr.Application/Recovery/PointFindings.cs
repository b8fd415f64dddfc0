using Dr.Application.Configuration;
using Dr.Findings;
using Dr.Manifests;
using Dr.Modules.Restores;
using Dr.Recovery;

namespace Dr.Application.Recovery;

/// <summary>What Dr knew about a point before it restored it, as findings for a report. Pure.</summary>
internal static class PointFindings
{
    private const string OtherPoints = "`dr-restore list` shows other points";

    /// <summary>Why a newer point was not chosen. A resume names its point, so the plan must keep this.</summary>
    public static IEnumerable<Finding> OfChoice(RestoreSource source) =>
        source is RestoreSource.FromPoint { Request.Choice: { } note } chosen
            ? [new(Severity.Notice, Codes.Point.PassedOver, $"{chosen.Point.Id}", note)]
            : [];

    /// <summary>The warnings of the capture. One stays a warning if the restored data lacks something; the others become a notice for each code.</summary>
    /// <param name="plan">Null if all of the point is meant.</param>
    /// <param name="reported">What the restore has found itself, which is not repeated.</param>
    public static IReadOnlyList<Finding> OfCapture(
        RestoreSource source,
        PartCatalog catalog,
        RestorePlan? plan,
        IEnumerable<Finding> reported
    )
    {
        if (source is not RestoreSource.FromPoint { Point: var point } stored)
        {
            return [];
        }

        var warnings = source
            .Findings.Where(finding => finding.IsDegrading)
            .ToLookup(finding => IsLoss(finding, catalog, plan) && !IsSuperseded(finding, stored));
        var known = reported.Select(finding => finding.Code).ToHashSet();
        return
        [
            .. warnings[true].Select(finding => Loss(finding, point)),
            .. warnings[false]
                .Where(finding => !known.Contains(finding.Code))
                .GroupBy(finding => finding.Code)
                .Select(same => Notice([.. same])),
        ];
    }

    private static bool IsLoss(Finding finding, PartCatalog catalog, RestorePlan? plan)
    {
        var isOfSource = finding.Code is Codes.Point.Shrunk or Codes.Point.SourceMissing;
        var part = isOfSource ? finding.Subject : finding.Code.Split('.')[0];
        // The items also have the parts that were asked for and that the point lacks.
        return plan?.Items.Any(item => item.Part == part) != false
            && (isOfSource || catalog[part].IsLoss(finding, plan?.Inventory));
    }

    // After a replay, the rows state how far a replica had come.
    private static bool IsSuperseded(Finding finding, RestoreSource.FromPoint source) =>
        finding.Code.Split('.') is [var part, "replication-stopped" or "replication-lag"]
        && source.Replays.ContainsKey(part);

    // The hints of a capture say how to repair the old site. Damage there is not damage of the restored data.
    private static Finding Loss(Finding finding, RecoveryPoint point) =>
        new(
            Severity.Warning,
            finding.Code,
            finding.Subject,
            $"at the backup: {finding.Message}",
            finding.Code == Codes.Point.Shrunk
            && point.Shrunk.FirstOrDefault(state => state.Source == finding.Subject) is { } good
                ? $"if that loss was not intended, restore {good.Source} from its last good point, {good.Point}"
                : OtherPoints
        );

    private static Finding Notice(IReadOnlyList<Finding> same) =>
        new(
            Severity.Notice,
            same[0].Code,
            same[0].Subject,
            $"at the backup: {same[0].Message}{(same.Count > 1 ? $" (and {same.Count - 1} more, which `dr-restore show` lists)" : "")}"
        );
}
