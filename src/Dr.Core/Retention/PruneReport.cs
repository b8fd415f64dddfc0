using Dr.Errors;
using Dr.Findings;

namespace Dr.Retention;

/// <summary>What one prune removed.</summary>
/// <param name="RemovedSize">Bytes removed.</param>
/// <param name="Postponed">How many more will be removed later.</param>
/// <param name="Findings">Includes those of the plan.</param>
public sealed record PruneReport(
    PrunePlan Plan,
    IReadOnlyList<RecoveryPointId> Removed,
    long RemovedSize,
    int Postponed,
    IReadOnlyList<Finding> Findings
)
{
    /// <summary>Expired segments of continuous protection.</summary>
    public long RemovedSegments { get; init; }

    public ErrorCode? Code() => Findings.Any(finding => finding.IsDegrading) ? ErrorCode.Degraded : null;
}
