using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>The items and rows of a restore of objects. Pure.</summary>
internal static class ObjectItems
{
    private const string Part = RestoreParts.Objects;

    // The subject of each of these findings was asked for, or is needed by something that was.
    private static readonly string[] s_notRestored =
    [
        "objects.nothing-selected",
        "objects.selector-unmatched",
        "objects.kept-differs",
        "objects.volume-snapshot",
        ClaimCheck.EmptyCode,
        ClaimCheck.UnboundCode,
    ];

    public static IEnumerable<RestoreItem> Plan(RestorePlan plan, RestoreSource source)
    {
        var inventory = plan.Inventory.RequiredObjects;
        var captured = plan.RequiredObjects.Source.Types.Select(type => type.ToResource()).ToList();
        var selectsOtherTypes =
            inventory.Select.Count == 0
            || !inventory.Select.All(entry => ObjectSelection.NamesTypeAmong(entry, captured));
        return
        [
            new(Part, Part) { Moment = source.CapturedAt, IsDryRun = inventory.Rehearse == RehearsalMode.Only },
            .. source
                .Findings.Where(finding => selectsOtherTypes && finding.Code == ObjectsFacts.UnlistedCode)
                .Select(finding =>
                    new RestoreItem(Part, finding.Subject).AtBest(
                        ItemState.NotRestored,
                        "the backup could not list this type"
                    )
                ),
        ];
    }

    public static IEnumerable<RestoreItem> Rows(RestorePlan plan, RestoreReport report)
    {
        var all = new RestoreItem(Part, Part);
        return
        [
            report.Objects is { } objects
                ? all.Require(
                        objects is { Missing: 0, Different: 0, Parked: 0 },
                        $"{objects.Missing} missing, {objects.Different} different, {objects.Parked} parked"
                    )
                    .Require(objects.Objects > 0 || objects.Secrets > 0, "the selection matches nothing")
                : all.Require(plan.Inventory.RequiredObjects.Rehearse == RehearsalMode.Only, "they were not read back"),
            .. report
                .OutcomeFindings.Where(finding => s_notRestored.Contains(finding.Code))
                .Select(finding =>
                    new RestoreItem(Part, finding.Subject).AtBest(ItemState.NotRestored, finding.Message)
                ),
        ];
    }
}
