using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Dr.Sources.Volumes.Format;

/// <summary>What decides where a pod can run. A new volume that is tied to a node must be there too.</summary>
/// <param name="Pod">Without its namespace.</param>
/// <param name="Claims">All that it mounts, without their namespace.</param>
public sealed record PodPlacement(string Pod, IReadOnlyList<string> Claims)
{
    /// <summary>The name of its controller; null if it has none.</summary>
    public string? Owner { get; init; }

    public JsonObject? NodeSelector { get; init; }

    /// <summary>The <c>nodeSelectorTerms</c> that its node affinity requires.</summary>
    public JsonArray? NodeTerms { get; init; }

    public JsonArray? Tolerations { get; init; }

    /// <summary>It has a required pod anti-affinity, which usually keeps the pods of one controller apart.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool AvoidsSiblings { get; init; }
}
