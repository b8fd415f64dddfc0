using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Dr.Recovery;

namespace Dr.Modules.Restores;

/// <summary>The PersistentVolume that a restored claim gets. The part that writes the claim decides it, and the part that restores files reads it.</summary>
/// <param name="Captured">The claim in the point, as <c>NAMESPACE/CLAIM</c>.</param>
/// <param name="Name">The claim in the target, in the same form.</param>
/// <param name="Volume">Null if the cluster is to provision one.</param>
public sealed record PlannedClaim(string Captured, string Name, ClaimBinding Binding, string? Volume)
{
    /// <summary>The PersistentVolume in the point from which <see cref="Volume"/> is created.</summary>
    public string? Template { get; init; }

    /// <summary>Whether the plan has an item for its files.</summary>
    public bool HasFiles { get; init; }

    /// <summary>The PersistentVolume as the target will have it. Known only while the plan is made.</summary>
    [JsonIgnore]
    public JsonObject? Content { get; init; }
}

public enum ClaimBinding
{
    /// <summary>The claim exists in the target.</summary>
    Exists,

    /// <summary>Its volume has survived, and is bound to it again.</summary>
    Reattach,

    /// <summary>The restore creates its volume.</summary>
    Create,

    /// <summary>The cluster provisions a new volume.</summary>
    Provision,
}

public static class PlannedClaims
{
    extension(RestorePlan plan)
    {
        /// <summary>Null unless the plan decides the volume of each claim.</summary>
        public IReadOnlyList<PlannedClaim>? Claims
        {
            get => plan.Section<IReadOnlyList<PlannedClaim>>("claims");
            set => plan.SetSection("claims", value);
        }
    }
}
