using System.Text.Json.Serialization;

namespace Dr.Manifests;

/// <summary>An earlier point that retention keeps for as long as it keeps a point that names it.</summary>
public sealed record PointReference(RecoveryPointId Point, string Reason)
{
    /// <summary>The reason is not worth showing if a rule keeps the point too.</summary>
    [JsonIgnore]
    public bool IsRoutine { get; init; }
}
