using Dr.Findings;

namespace Dr.Drills;

/// <summary>The newest drills of a cluster.</summary>
/// <param name="Drills">Newest first.</param>
/// <param name="Findings">One for each report among them that cannot be trusted or read.</param>
public sealed record DrillListing(IReadOnlyList<DrillReport> Drills, IReadOnlyList<Finding> Findings)
{
    /// <summary>False if the store did not return a report, so that another attempt may find more.</summary>
    internal bool IsComplete { get; init; }
}
