using Dr.Errors;
using Dr.Findings;

namespace Dr.Recovery;

/// <summary>Compares the result of a restore with its request. Nothing else decides whether a restore succeeded. Pure.</summary>
/// <param name="Code">Null for exit code 0.</param>
public sealed record RestoreOutcome(ErrorCode? Code, string Headline)
{
    /// <summary>Null if no part has looked at an application. It does not affect the exit code.</summary>
    public ApplicationHealth? Application { get; init; }

    /// <param name="findings">Those about the restored data.</param>
    public static RestoreOutcome Of(
        IReadOnlyList<RestoreItem> rows,
        IReadOnlyList<Finding> findings,
        params IReadOnlyList<PartEffect> effects
    )
    {
        var items = OfItems(rows, findings, PartEffect.AnyHasWritten(effects));
        var application = HealthOf(rows, effects, items.Code);
        var reason = IsExplained(application, rows) ? "" : $": {application?.Reason}";
        var headline = (items.Code, application?.State) switch
        {
            (_, null) or (ErrorCode.Damaged, _) or (null, ApplicationState.Works) => items.Headline,
            (_, ApplicationState.Works) => $"the workloads are ready; {Shortfall(rows)}",
            (_, ApplicationState.NotChecked) when reason.Length == 0 => items.Headline,
            (_, ApplicationState.NotChecked) => $"{items.Headline}; the application is not known to work{reason}",
            (null, _) => $"the application does not work{reason}",
            _ => $"the application does not work{reason}; {Shortfall(rows)}",
        };
        return items with { Headline = headline, Application = application };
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
                    { HasOwnLog: true } row => item.AtBest(row.State, row.Reason) with { Moment = row.Moment },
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

    // The report gives the reason of each row.
    private static bool IsExplained(ApplicationHealth? application, IReadOnlyList<RestoreItem> rows) =>
        rows.Any(row =>
            row.State > ItemState.Older
            && application?.Reason?.Contains($"{row.Name} ", StringComparison.Ordinal) == true
        );

    private static RestoreOutcome OfItems(
        IReadOnlyList<RestoreItem> rows,
        IReadOnlyList<Finding> findings,
        bool hasWritten
    )
    {
        if (findings.Any(finding => finding.IsDamage))
        {
            return new(ErrorCode.Damaged, "DAMAGED: this is not what was captured");
        }

        if (rows.Count == 0)
        {
            return new(ErrorCode.Degraded, "INCOMPLETE: nothing was restored");
        }

        if (rows.Any(row => row.State != ItemState.Reached))
        {
            return new(
                ErrorCode.Degraded,
                $"INCOMPLETE: {(hasWritten ? "" : "nothing was written; ")}{Shortfall(rows)}"
            );
        }

        if (findings.Any(finding => finding.IsDegrading))
        {
            return new(ErrorCode.Degraded, $"DEGRADED: {Shortfall(rows)}");
        }

        if (rows.FirstOrDefault(row => row.IsDryRun) is { } dryRun)
        {
            return new(null, $"dry run passed; {dryRun} not written");
        }

        var result = hasWritten ? "restored and verified" : "nothing was written: the items exist already";
        var kept = rows.Count(row => row.IsKept);
        return new(null, kept > 0 ? $"{result}; {kept} kept as found" : result);
    }

    private static string Shortfall(IReadOnlyList<RestoreItem> rows)
    {
        var missed = rows.Where(row => row.State != ItemState.Reached)
            .CountBy(row => row.State)
            .Select(group => $"{group.Value} {(group.Value == 1 ? "item is" : "items are")} {Describe(group.Key)}")
            .ToList();
        return missed.Count > 0 ? string.Join(", ", missed) : "there are warnings";
    }

    private static ApplicationHealth? HealthOf(
        IReadOnlyList<RestoreItem> rows,
        IReadOnlyList<PartEffect> effects,
        ErrorCode? code
    )
    {
        var checks = effects.SelectMany(effect => effect.Checks).ToList();
        if (checks.Count == 0)
        {
            return null;
        }

        // Pods also become ready on the wrong data, or without their Service.
        if (rows.MaxBy(row => row.State) is { State: > ItemState.Older } missed)
        {
            checks.Add(new(ApplicationState.NotChecked, $"{missed} is {Describe(missed.State)}"));
        }

        if (code == ErrorCode.Damaged)
        {
            checks.Add(new(ApplicationState.NotChecked, "its data is damaged"));
        }

        return checks.MaxBy(check => check.State)! with
        {
            FilesAsOf = effects.Min(effect => effect.FilesAsOf),
        };
    }
}
