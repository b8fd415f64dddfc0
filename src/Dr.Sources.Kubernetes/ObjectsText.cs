using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes;

/// <summary>The objects' sections of plans and reports, for people. Pure.</summary>
internal static class ObjectsText
{
    public static PlanLines? Describe(RestorePlan plan)
    {
        if (plan.Objects is not { Source: var source, Target: var target })
        {
            return null;
        }

        var context = plan.Inventory.RequiredObjects.Context is { } name ? $", context {name}" : "";
        var held = $"{source.Objects} objects of Kubernetes {source.Server ?? "of an unknown version"}";
        return new(
            [("holds", held), ("into", $"Kubernetes {target.Version} at {target.Server}{context}")],
            source.CapturedAt
        )
        {
            Summary =
            [
                ("cluster", $"{target.Server}"),
                .. Discarded("to REPLACE", plan.Notices, names => string.Join(", ", names)),
            ],
        };
    }

    public static IEnumerable<ReportLines> Describe(RestoreReport report) =>
        report.Objects is { } objects
            ?
            [
                new(RestoreParts.Objects, Lines(objects))
                {
                    Checked = Checked(objects),
                    Summary =
                    [
                        .. Discarded("replaced", report.Findings, HumanText.Some),
                        .. objects.Deleted is [_, ..] deleted
                            ? new[] { ("deleted", $"{HumanText.Some(deleted)}; created later") }
                            : [],
                        .. objects.Kept == 0
                            ? []
                            : new[] { ("kept", $"{HumanText.Count(objects.Kept, "object")} that existed already") },
                    ],
                },
            ]
            : [];

    public static bool IsDetail(Finding finding, IReadOnlyList<Finding> all) =>
        finding.Code switch
        {
            Codes.Objects.ChangesDiscarded => !finding.IsDegrading,
            Codes.Objects.NothingMissing or Codes.Objects.HistoryUnread => !finding.IsDegrading
                && all.Any(other => other.IsDegrading),
            // The refusal that they predict has happened.
            Codes.Objects.WouldBeRefused => all.Any(other =>
                other.Code == Codes.Objects.Refused && other.Subject == finding.Subject
            ),
            Codes.Objects.Quota => all.Any(other =>
                other.Code == Codes.Objects.Refused && other.Message.Contains("quota", StringComparison.Ordinal)
            ),
            _ => false,
        };

    /// <param name="list">A plan names all, because the user confirms them.</param>
    private static IEnumerable<(string, string)> Discarded(
        string label,
        IEnumerable<Finding> findings,
        Func<IEnumerable<string>, string> list
    )
    {
        var names = findings
            .Where(finding => finding.Code == Codes.Objects.ChangesDiscarded)
            .Select(finding => finding.Subject)
            .Order(StringComparer.Ordinal)
            .ToList();
        return names.Count == 0 ? [] : [(label, $"{list(names)}; later changes are discarded")];
    }

    private static IEnumerable<string> Checked(ObjectsObservation objects)
    {
        var equal = (objects.AreKept ? 0 : objects.Equal) + (objects.Secrets ?? 0);
        if (equal > 0)
        {
            yield return $"{HumanText.Count(equal, "object")} {(equal == 1 ? "equals" : "equal")} the backup";
        }

        WorkloadsObservation?[] seen = [objects.Workloads, objects.Workloads?.Others];
        var ready = seen.Sum(workloads => workloads?.Ready.Count ?? 0);
        var all = ready + seen.Sum(workloads => workloads?.NotReady.Count ?? 0);
        if (ready > 0)
        {
            yield return $"{ready} of {HumanText.Count(all, "workload")} ready";
        }
    }

    private static IEnumerable<(string, string)> Lines(ObjectsObservation objects) =>
        [
            (
                "objects",
                objects.AreKept
                    ? $"as they were in {objects.Server}"
                    : $"{objects.Objects} into {objects.Server}; {objects.Equal} as captured, field for field"
            ),
            .. Unless(objects.Different, "different"),
            .. Unless(objects.Missing, "missing"),
            .. Unless(objects.Kept, "kept as they were"),
            .. Unless(objects.Parked, "parked"),
            .. Unless(objects.Held, "held"),
            .. Unless(objects.Secrets ?? 0, "Secrets restored"),
            .. Unless(objects.MissingSecrets, "Secrets missing"),
            .. objects.Workloads is { IsEmpty: false } workloads ? new[] { ("workloads", $"{workloads}") } : [],
            (
                "left out",
                objects.LeftOut.Count == 0
                    ? "nothing"
                    : string.Join(
                        ", ",
                        objects.LeftOut.Select(rule =>
                            $"{HumanText.Count(rule.Value, "object")} {RestoreRules.Describe(rule.Key)}{NamesOf(objects, rule.Key)}"
                        )
                    )
            ),
        ];

    private static string NamesOf(ObjectsObservation objects, string rule) =>
        rule == RestoreRules.NotSelected.Code && objects.NotSelected is { } names
            ? $" ({string.Join(", ", names)}{(objects.LeftOut[rule] > names.Count ? " and others" : "")})"
            : "";

    private static IEnumerable<(string, string)> Unless(int count, string what) =>
        count == 0 ? [] : [(what, $"{count}")];
}
