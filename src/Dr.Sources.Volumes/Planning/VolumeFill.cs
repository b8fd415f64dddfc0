using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Planning;

/// <summary>A snapshot that is restored through a helper pod, because only a kubelet can mount its destination.</summary>
/// <param name="Claim">In the target, as <c>NAMESPACE/CLAIM</c>.</param>
public sealed record VolumeFill(VolumeSnapshot Snapshot, string Claim, FillMode Mode)
{
    /// <summary>The <c>spec</c> that the claim asks for; null if that is read from the cluster.</summary>
    public JsonObject? Request { get; init; }

    /// <summary>The PersistentVolume that has survived, or the one that is lost. Null if there is none, or if its object is gone.</summary>
    public string? Volume { get; init; }

    /// <summary>Whether files in the volume are replaced. Otherwise a volume that holds data is left as it is.</summary>
    public bool Replaces { get; init; }

    /// <summary>The claim has another PersistentVolume than the captured one, so files that it holds have not survived.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsRecreated { get; init; }

    /// <summary>In a rollback: why no helper pod can mount it while the application runs. Otherwise null.</summary>
    public string? WhyExclusive { get; init; }

    /// <summary>Whether the claim gets a volume that it has not had before.</summary>
    [JsonIgnore]
    public bool IsNew => Mode is FillMode.NewClaim or FillMode.LostStorage;
}

/// <summary>Except for an existing one, the claim is held until its volume has its files, and the helper pod mounts a temporary claim.</summary>
public enum FillMode
{
    /// <summary>The claim exists, and no pod uses it. The helper pod mounts it.</summary>
    ExistingClaim,

    /// <summary>The claim has no volume, and gets a new one.</summary>
    NewClaim,

    /// <summary>The claim exists, and its storage is lost. It is created again, because a claim cannot change its volume.</summary>
    LostStorage,

    /// <summary>The claim was deleted, and its storage was retained. The helper pod checks that it still exists.</summary>
    RetainedStorage,
}
