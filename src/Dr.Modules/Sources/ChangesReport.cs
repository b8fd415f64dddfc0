using Dr.Errors;
using Dr.Findings;
using Dr.Proofs;

namespace Dr.Modules.Sources;

/// <summary>The result of proving the changes that lead to a point. It does not affect the point's state.</summary>
public sealed record ChangesReport(IReadOnlyList<CoveredPart> Covered, IReadOnlyList<Finding> Findings)
{
    /// <inheritdoc cref="RestoreTimes.LogBytesPerSecond"/>
    public double? LogBytesPerSecond { get; init; }

    public ErrorCode? Outcome =>
        Findings.Any(finding => finding.IsDamage) ? ErrorCode.Damaged
        : Findings.Any(finding => finding.IsDegrading) ? ErrorCode.Degraded
        : null;
}
