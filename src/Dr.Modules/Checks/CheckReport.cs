using Dr.Errors;
using Dr.Findings;

namespace Dr.Modules.Checks;

/// <summary>The results of all checks, including those after the first failure.</summary>
public sealed record CheckReport(IReadOnlyList<CheckItem> Items, IReadOnlyList<Finding> Findings)
{
    public bool Passed => Items.All(item => item.Passed);

    /// <summary>Null if all checks passed without warnings.</summary>
    public ErrorCode? Code() =>
        Items.FirstOrDefault(item => !item.Passed)?.Code
        ?? (Findings.Any(finding => finding.IsDegrading) ? ErrorCode.Degraded : null);
}
