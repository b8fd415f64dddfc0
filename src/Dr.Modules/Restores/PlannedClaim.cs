using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Dr.Infrastructure.KubernetesApi;
using Dr.Recovery;

namespace Dr.Modules.Restores;

/// <summary>The PersistentVolume that a restored claim gets. The part that writes the claim decides it, and the part that restores files reads it.</summary>
/// <param name="Captured">The claim in the point, as <c>NAMESPACE/CLAIM</c>.</param>
/// <param name="Name">The claim in the target, in the same form.</param>
/// <param name="Volume">Null if the cluster is to provision one.</param>
public sealed record PlannedClaim(string Captured, string Name, ClaimBinding Binding, string? Volume)
{
    /// <summary>Stands for the storage class of a volume that has none, wherever users name classes.</summary>
    public const string NoClass = "(none)";

    /// <summary>The PersistentVolume in the point from which <see cref="Volume"/> is created.</summary>
    public string? Template { get; init; }

    /// <summary>It had no volume in the point.</summary>
    public bool WasUnbound { get; init; }

    /// <summary>The volume that it is reattached to is known to be the one that it had, and not a new one of the same name.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasSurvived { get; init; }

    /// <summary>For an existing claim that now has other storage: the PersistentVolume that it had. Otherwise null.</summary>
    public FormerVolume? Former { get; init; }

    /// <summary>Null unless the claim is being deleted, and still has its volume. The run creates it again before it does anything else.</summary>
    public TerminatingClaim? Terminating { get; init; }

    /// <summary>Null unless it is restored into another namespace.</summary>
    public ClonedNamespace? InClone { get; init; }

    /// <summary>Whether the plan has an item for its files.</summary>
    public bool HasFiles { get; init; }

    /// <summary>Whether it is written as one of the <see cref="HeldClaims"/>, which the part that restores files binds.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsHeld { get; init; }

    /// <summary>The run writes a custom resource whose operator is to create the claim's pod.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool AwaitsOperator { get; init; }

    /// <summary>The <c>spec</c> of a claim that asks for the same kind of volume. Known only while the plan is made.</summary>
    [JsonIgnore]
    public JsonObject? Request { get; init; }

    /// <summary>The PersistentVolume as the target will have it. Known only while the plan is made.</summary>
    [JsonIgnore]
    public JsonObject? Content { get; init; }

    /// <summary>The PersistentVolume that it had in another cluster, if that is stored. Known only while the plan is made.</summary>
    [JsonIgnore]
    public JsonObject? OldVolume { get; init; }

    /// <summary>The Secrets of its users that have other passwords than in the restored state. Known only while the plan is made.</summary>
    [JsonIgnore]
    public IReadOnlyList<(string Name, bool IsWritten)> OtherSecrets { get; init; } = [];

    /// <summary>It exists, and its files do not descend from the captured ones. Known only while the plan is made.</summary>
    [JsonIgnore]
    public bool IsInstalledAgain { get; init; }

    /// <summary>What a claim asks for, without its binding and its data source.</summary>
    /// <param name="storageClasses">By storage class: the one to use instead.</param>
    public static JsonObject RequestOf(JsonObject claim, IReadOnlyDictionary<string, string> storageClasses)
    {
        var name = ClassOf(claim);
        var wanted = storageClasses.GetValueOrDefault(name.Length > 0 ? name : NoClass, name);
        var request = new JsonObject(
            claim
                .ObjectAt("spec")!
                .Where(member =>
                    member.Key is "accessModes" or "resources" or "volumeMode"
                    || (member.Key == "selector" && wanted == name)
                )
                .Select(member => KeyValuePair.Create(member.Key, member.Value?.DeepClone()))
        );
        request["storageClassName"] = wanted;
        return request;
    }

    /// <summary>Empty if the claim has none.</summary>
    public static string ClassOf(JsonObject claim) =>
        claim.Annotation("volume.beta.kubernetes.io/storage-class") ?? claim.TextAt("spec", "storageClassName") ?? "";
}

/// <param name="IsRetained">Its storage has outlived the claim, or was meant to.</param>
public sealed record FormerVolume(string Name, bool IsRetained);

/// <param name="Definition">Without its owners, because one that is gone would have it deleted again.</param>
/// <param name="ReclaimPolicy">Of its volume.</param>
public sealed record TerminatingClaim(string Uid, JsonObject Definition, string ReclaimPolicy);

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

    /// <summary>The claim exists, and its storage is lost. It is created again, with a new volume.</summary>
    Replace,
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

        /// <summary>By a node of another cluster that the objects name: the node that takes its place. Null if there is none.</summary>
        public IReadOnlyDictionary<string, string>? NodeNames
        {
            get => plan.Section<IReadOnlyDictionary<string, string>>("nodeNames");
            set => plan.SetSection("nodeNames", value);
        }
    }
}
