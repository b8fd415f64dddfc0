using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Planning;

/// <summary>A snapshot that is restored through a helper pod, because only a kubelet can mount its destination.</summary>
/// <param name="Claim">In the target, as <c>NAMESPACE/CLAIM</c>.</param>
public sealed record VolumeFill(VolumeSnapshot Snapshot, string Claim, FillMode Mode)
{
    /// <summary>For <see cref="FillMode.NewClaim"/>: the <c>spec</c> with which a volume is requested.</summary>
    public JsonObject? Request { get; init; }

    /// <summary>Whether files in the volume are replaced. Otherwise a volume that holds data is left as it is.</summary>
    public bool Replaces { get; init; }

    /// <summary>The claim has another PersistentVolume than the captured one, so files that it holds have not survived.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsRecreated { get; init; }
}

/// <summary>A new volume is filled under a temporary claim, so that no workload can mount it before it has its files.</summary>
public enum FillMode
{
    /// <summary>The claim exists, and no pod uses it. The helper pod mounts it.</summary>
    ExistingClaim,

    /// <summary>The run writes the claim later. A new volume is reserved for it.</summary>
    NewClaim,

    /// <summary>The restored etcd has the claim, and its storage is lost. A new volume takes the name of the lost one.</summary>
    LostStorage,
}
