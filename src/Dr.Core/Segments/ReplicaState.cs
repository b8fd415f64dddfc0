namespace Dr.Segments;

/// <summary>In a segment's header: the state of a followed server that receives its transactions from other servers.</summary>
public sealed record ReplicaState
{
    /// <summary>The chain holds every transaction that the replica itself had by this time.</summary>
    public required DateTimeOffset ReadUntil { get; init; }

    /// <summary>The number of primaries that it replicates from.</summary>
    public int Channels { get; init; }

    /// <summary>Why it may lack transactions of a primary; null if replication works.</summary>
    public string? Problem { get; init; }

    /// <summary>No record of the chain so far is later than this.</summary>
    public DateTimeOffset? NewestRecord { get; init; }
}
