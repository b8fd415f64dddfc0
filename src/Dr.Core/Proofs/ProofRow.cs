using System.Text.Json.Serialization;

namespace Dr.Proofs;

/// <summary>What a proof did with one source of a point, or with one item of a source.</summary>
/// <param name="IsData">It holds the cluster's data, so the outcome depends on it. Keys and the export beside an etcd snapshot do not.</param>
public sealed record ProofRow(string Source, SourceProofState State, bool IsData, string Text)
{
    /// <summary>For one item of a source: that source. <see cref="Source"/> is then the item's name, and the point is proven without it.</summary>
    public string? PartOf { get; init; }

    /// <summary>Null unless the item is a database.</summary>
    public DatabaseFacts? Database { get; init; }

    /// <summary>Whether it is an item that an application cannot use, or may not be able to.</summary>
    public bool IsUnusableItem() =>
        this is { PartOf: not null, State: SourceProofState.Failed or SourceProofState.Abnormal };
}

/// <summary>A database that its own engine is to check.</summary>
/// <param name="Copy">How the backup copied it, in a few words.</param>
public sealed record DatabaseFacts(string Engine, string Copy)
{
    /// <summary>Of the server that wrote it; null if that is unknown.</summary>
    public string? Version { get; init; }

    /// <summary>Null if its files were not listed.</summary>
    public long? Bytes { get; init; }

    /// <summary>Null if it was not opened.</summary>
    public long? Tables { get; init; }

    /// <summary>Whether it had its turn in this proof, with any result.</summary>
    public bool HadTurn { get; init; }

    /// <summary>Why no proof is expected to check it, such as an engine without a check; otherwise null.</summary>
    public string? Exemption { get; init; }

    /// <summary>Null if it was checked or is exempt, or if the release did not record it.</summary>
    public CheckObstacle? Obstacle { get; init; }

    /// <summary>Null unless it is one of several members of a replicated database. A proof does not record it.</summary>
    public DatabaseMembership? Member { get; init; }

    /// <summary>Of its snapshot; null in a proof.</summary>
    public DateTimeOffset? CapturedAt { get; init; }

    /// <summary>The position up to which its snapshot has its log; null in a proof, and if it is not followed.</summary>
    [JsonIgnore]
    public long? LogEnd { get; init; }

    /// <summary>Whether <c>dr-restore sql</c> can open it; false in a proof.</summary>
    [JsonIgnore]
    public bool HasSql { get; init; }

    public override string ToString() => $"{Engine} {Version}".TrimEnd();
}

/// <param name="Of">The name of the replicated database: that of its primary, or else of its first peer.</param>
/// <param name="Role">At the backup: <c>primary</c>, <c>replica</c>, <c>peer</c> or <c>former primary</c>.</param>
public sealed record DatabaseMembership(string Of, string Role);

public enum SourceProofState
{
    /// <summary>Restored, and equal to the capture.</summary>
    Compared,

    /// <summary>Its stored data is intact, but was not restored.</summary>
    OnlyRead,

    /// <summary>There was nothing to restore.</summary>
    Empty,

    NotTried,

    /// <summary>Restored, but the result was not shown to be equal.</summary>
    Failed,

    /// <summary>Captured in a state that is not a good backup, such as an unfinished restore.</summary>
    Abnormal,
}
