using Dr.Errors;
using Dr.Findings;

namespace Dr.Verification;

/// <summary>What was checked and what was found.</summary>
public sealed record VerificationReport(
    RecoveryPointId Id,
    VerificationDepth Depth,
    int ObjectsChecked,
    long BytesRead,
    IReadOnlyList<Finding> Findings
)
{
    /// <summary>The recipient whose identity opened the point; null if it was not opened.</summary>
    public string? OpenedBy { get; init; }

    /// <summary>Whether no damage was found. An inconclusive check does not count as damage.</summary>
    public bool Passed => !Findings.Any(finding => finding.IsDamage);

    /// <summary>Whether any damage is limited to the data of single applications.</summary>
    public bool HasControlPlanePassed() => Findings.All(finding => !finding.IsDamage || finding.IsOfWholeApplication);

    public ErrorCode? Code() =>
        !Passed ? ErrorCode.Damaged
        : Findings.Any(finding => finding.IsDegrading) ? ErrorCode.Degraded
        : null;
}
