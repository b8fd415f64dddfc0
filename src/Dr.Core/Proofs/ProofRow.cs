namespace Dr.Proofs;

/// <summary>What a proof did with one source of a point.</summary>
/// <param name="IsData">It holds the cluster's data, so the outcome depends on it. Keys and the export beside an etcd snapshot do not.</param>
public sealed record ProofRow(string Source, SourceProofState State, bool IsData, string Text);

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
