using Dr.Drills;
using Dr.Modules.Sources;
using Dr.Protection;
using Dr.Segments;

namespace Dr.Application.Status;

/// <summary>What was read from one store to judge it: the primary, or a copy.</summary>
/// <param name="Runs">Of the control plane's changes. Each chain has only its first number.</param>
public sealed record StoreReading(
    ClusterProtection Protection,
    IReadOnlyList<SegmentRun> Runs,
    IReadOnlyList<DrillReport> Drills,
    LogOverview Logs
);
