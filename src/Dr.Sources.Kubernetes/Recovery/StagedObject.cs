using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>The in-memory record of one object to restore. Its content is in the run's folder.</summary>
/// <param name="Number">Its index among all restored objects, from 0.</param>
/// <param name="Name">As captured.</param>
/// <param name="Owners">Linked at creation or afterwards.</param>
/// <param name="Offset">The start of its content.</param>
/// <param name="Length">The size of its content in bytes.</param>
/// <param name="IsRelinked">Its owners are in the same or a later wave, so they are linked at the end.</param>
public sealed record StagedObject(
    int Number,
    ObjectName Name,
    IReadOnlyList<OwnerReference> Owners,
    long Offset,
    int Length,
    bool IsRelinked = false
)
{
    /// <summary>It existed before the run, and is not an object that every cluster creates itself.</summary>
    public bool WasThere { get; set; }

    /// <summary>A claim must not leave its CloudNativePG Cluster even briefly, because the operator would replace its instance.</summary>
    internal bool IsLinkedWhenWritten =>
        IsRelinked ? Owners is [var owner] && CloudNativePg.Adopts(owner, Name) : Owners.Count > 0;

    /// <summary>Whether the inventory leaves the existing object unchanged.</summary>
    public bool IsKept(ObjectsInventory inventory) => WasThere && inventory.Existing == ExistingMode.Keep;

    /// <summary>A value of it was redacted when it was captured. Known once its content was read.</summary>
    public bool IsRedacted { get; set; }
}
