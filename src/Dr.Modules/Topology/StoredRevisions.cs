namespace Dr.Modules.Topology;

/// <summary>The newest etcd data in the store, for comparison with a snapshot that does not come from there.</summary>
/// <param name="Failure">Why there is nothing to compare with; null if there is.</param>
public sealed record StoredRevisions(IReadOnlyList<StoredRevision> Revisions, string? Failure = null);

/// <param name="Point">The point that holds the revision, or on which the changes are replayed.</param>
/// <param name="IsChanges">Whether it is the end of the stored changes.</param>
public sealed record StoredRevision(long Revision, DateTimeOffset Time, RecoveryPointId Point, bool IsChanges);
