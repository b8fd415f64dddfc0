using System.Text.Json.Serialization;
using Dr.Segments;

namespace Dr.Protection;

/// <summary>The newest state of one source that a restore can reach in one store.</summary>
/// <param name="Moment">Null if no usable point holds the source, or if the age of its data is unknown.</param>
/// <param name="Point">The newest usable point that holds it.</param>
/// <param name="FromChanges">The moment is later than that point, and reached through stored changes.</param>
/// <param name="IsComplete">False if that point holds only a part of the source.</param>
public sealed record RestorableSource(
    string Source,
    DateTimeOffset? Moment,
    RecoveryPointId? Point,
    bool FromChanges,
    bool IsComplete
)
{
    /// <summary>The source whose segments have its changes; null if there is none.</summary>
    [JsonIgnore]
    public string? ChangesIn { get; init; }

    /// <summary>Later changes are stored, and a restore cannot reach them.</summary>
    [JsonIgnore]
    public bool IsCutOff { get; init; }

    /// <summary>Why its changes do not advance although they are followed; null if nothing is known.</summary>
    [JsonIgnore]
    public string? LagCause { get; init; }

    /// <summary>What dr.yaml configures of it and that point lacks, by name.</summary>
    [JsonIgnore]
    public IReadOnlyList<string> Lacking { get; init; } = [];

    /// <summary>This source after a segment that was stored since the store was read.</summary>
    public RestorableSource After(SegmentHeader newest) =>
        newest.Source == ChangesIn && !IsCutOff && newest.Until > Moment
            ? this with
            {
                Moment = newest.Until,
                FromChanges = true,
            }
            : this;
}
