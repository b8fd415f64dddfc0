using Dr.Errors;
using Dr.Findings;

namespace Dr.Recovery;

/// <summary>Compares the result of a restore with its request. Nothing else decides whether a restore succeeded. Pure.</summary>
/// <param name="Code">Null for exit code 0.</param>
public sealed record RestoreOutcome(ErrorCode? Code, string Headline)
{
    /// <param name="findings">Those about the restored data.</param>
    public static RestoreOutcome Of(IReadOnlyList<RestoreItem> rows, IReadOnlyList<Finding> findings)
    {
        var missed = rows.Where(row => row.State != ItemState.Reached)
            .CountBy(row => row.State)
            .Select(group => $"{group.Value} {Describe(group.Key)}")
            .ToList();
        return findings.Any(finding => finding.IsDamage)
                ? new(ErrorCode.Damaged, "DAMAGED: this is not what was captured, see the findings")
            : rows.Count == 0 ? new(ErrorCode.Degraded, "INCOMPLETE: nothing was restored")
            : missed.Count > 0 ? new(ErrorCode.Degraded, $"INCOMPLETE: {string.Join(", ", missed)}; see the items")
            : findings.Any(finding => finding.IsDegrading) ? new(ErrorCode.Degraded, "DEGRADED: see the findings")
            : rows.FirstOrDefault(row => row.IsDryRun) is { } dryRun
                ? new(null, $"dry run passed; {dryRun} not written")
            : rows.Count(row => row.IsKept) is > 0 and var kept
                ? new(null, $"restored and verified; {kept} kept as found")
            : new(null, "restored and verified");
    }

    /// <summary>
    /// One row for each planned item, and for each further item that the run found. No row is better than its plan, unless the run has
    /// kept surviving data: the plan describes the data of the point.
    /// </summary>
    public static IReadOnlyList<RestoreItem> Rows(
        IReadOnlyList<RestoreItem> planned,
        IReadOnlyList<RestoreItem> observed
    )
    {
        var results = observed.ToLookup(row => (row.Part, row.Name));
        return
        [
            .. planned.Select(item =>
                results[(item.Part, item.Name)].MaxBy(row => row.State) switch
                {
                    null => item.AtBest(ItemState.NotRestored, "no step reported it as restored"),
                    { IsKept: true } kept => kept,
                    var row => item.AtBest(row.State, row.Reason),
                }
            ),
            .. observed.ExceptBy(planned.Select(item => (item.Part, item.Name)), row => (row.Part, row.Name)),
        ];
    }

    public static string Describe(ItemState state) =>
        state switch
        {
            ItemState.Reached => "reached",
            ItemState.Older => "older",
            ItemState.NotChecked => "not checked",
            _ => "not restored",
        };
}
