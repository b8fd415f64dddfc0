namespace Dr.Sources.Volumes.Format;

/// <summary>The captures of namespaces from which a point has its snapshots.</summary>
/// <param name="Since">When the backup was due. A capture that began earlier belongs to an earlier backup.</param>
/// <param name="Ids">By namespace: its newest capture at the commit.</param>
/// <param name="Pending">The namespaces that had no capture since that time.</param>
/// <param name="Failed">The namespaces whose capture had failed.</param>
public sealed record PointCaptures(
    DateTimeOffset Since,
    IReadOnlyDictionary<string, RecoveryPointId> Ids,
    IReadOnlyList<string> Pending,
    IReadOnlyList<string> Failed
)
{
    /// <summary>Since when a pending namespace has been without any snapshot; null if none is.</summary>
    public DateTimeOffset? UnprotectedSince { get; init; }
}
