using System.Text.Json.Serialization;
using Dr.Proofs;

namespace Dr.Retention;

/// <summary>What becomes of what lies under one id, and why.</summary>
/// <param name="State">Null where no manifest says that it is a point.</param>
/// <param name="Stays">Whether it stays, all of it.</param>
/// <param name="Reasons">All that keep it; or where it goes, why no rule does.</param>
/// <param name="StoredSize">Bytes in the store.</param>
public sealed record PruneDecision(
    RecoveryPointId Id,
    PointState? State,
    bool Stays,
    IReadOnlyList<string> Reasons,
    long StoredSize
)
{
    /// <summary>When its capture began, as <see cref="PointFacts"/> has it; null where no manifest says that it is a point.</summary>
    [JsonIgnore]
    public DateTimeOffset? StartedAt { get; init; }
}
