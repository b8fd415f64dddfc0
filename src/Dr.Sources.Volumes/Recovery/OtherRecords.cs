using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Json;
using Dr.Modules.Restores;
using Dr.Sources.Volumes.Cluster;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Deals with other objects that point at a claim's storage, because deleting one of them would delete the restored files.</summary>
/// <param name="claim"><c>NAMESPACE/CLAIM</c>.</param>
internal sealed class OtherRecords(ApiClient api, VolumeObjects objects, string claim)
{
    /// <summary>The other PersistentVolumes that have the storage of this one.</summary>
    public async Task<List<ClusterVolume>> FindSharingAsync(string name, CancellationToken cancellationToken)
    {
        var volumes = await api.ListAsync(ApiTypes.Volumes, volume => new ClusterVolume(volume), cancellationToken);
        var own = volumes.FirstOrDefault(volume => volume.Volume == name);
        return [.. volumes.Where(volume => volume != own && own?.Covers(volume) == true)];
    }

    /// <param name="sharing">From <see cref="FindSharingAsync"/>.</param>
    /// <returns>The error if one of them is not an earlier volume of the claim; otherwise null.</returns>
    public DrException? RefusalOf(IEnumerable<ClusterVolume> sharing) =>
        sharing.FirstOrDefault(volume => !IsEarlier(volume.Content)) is { } other
            ? new DrException(
                ErrorCode.Failed,
                $"will not restore the volume {claim}: it has the same storage as the PersistentVolume {other.Volume} of {OwnerOf(other.Content) ?? "no claim"}",
                "make the storage class give each claim a path of its own, or choose another class with --storage-class"
            )
            : null;

    /// <summary>Deletes the objects of the claim's earlier volumes. They are kept in the run's folder.</summary>
    /// <param name="sharing">From <see cref="FindSharingAsync"/>.</param>
    public async Task DeleteEarlierAsync(IEnumerable<ClusterVolume> sharing, CancellationToken cancellationToken)
    {
        foreach (var earlier in sharing.Where(volume => IsEarlier(volume.Content)))
        {
            await objects.SaveOnceAsync(earlier, cancellationToken);
            await objects.DeleteAsync(VolumeObjects.NameOf(earlier.Volume), cancellationToken);
        }
    }

    /// <summary>
    /// Deleting a Longhorn volume deletes the PersistentVolume and the claim that its status names. Longhorn corrects that status only if
    /// it is running when the PersistentVolume is deleted. This makes the same correction.
    /// </summary>
    /// <param name="volume">The PersistentVolume that has the files.</param>
    public async Task DetachLonghornAsync(string volume, CancellationToken cancellationToken)
    {
        var handle = (await api.FindAsync(VolumeObjects.NameOf(volume), cancellationToken)).TextAt(
            "spec",
            "csi",
            "volumeHandle"
        );
        foreach (var (name, status) in await ListLonghornAsync(cancellationToken))
        {
            var namesVolume = status.TextAt("pvName") == volume;
            var namesClaim =
                $"{status.TextAt("namespace")}/{status.TextAt("pvcName")}" == claim
                && string.IsNullOrEmpty(status.TextAt("lastPVCRefAt"));
            if (name.Name != handle && (namesVolume || namesClaim))
            {
                var correction = new JsonObject { ["lastPVCRefAt"] = $"{api.Clock.GetUtcNow().UtcDateTime:s}Z" };
                if (namesVolume)
                {
                    (correction["pvName"], correction["pvStatus"]) = ("", "");
                }

                var patch = DrJson.ToBytes(new { Status = new { KubernetesStatus = correction } });
                await api.MergeAsync(name, patch, new ApiWrite { Subresource = "status" }, cancellationToken);
            }
        }
    }

    private async Task<IReadOnlyList<(ObjectName Name, JsonNode? Status)>> ListLonghornAsync(
        CancellationToken cancellationToken
    )
    {
        const string Group = "longhorn.io";
        var groups = await api.GetJsonAsync("list the API groups", "/apis", cancellationToken);
        if (
            groups
                .ListAt("groups")
                .FirstOrDefault(group => group.TextAt("name") == Group)
                .TextAt("preferredVersion", "version")
            is not { } version
        )
        {
            return [];
        }

        var type = new ResourceType(Group, version, "Volume", "volumes", IsNamespaced: true);
        return await api.ListAsync(
            type,
            found => (ObjectName.Of(type, found), found.At("status", "kubernetesStatus")),
            cancellationToken
        );
    }

    // The caller's volume is bound or borrowed, so another one of the same claim has no user.
    private bool IsEarlier(JsonObject volume) =>
        OwnerOf(volume) == claim && volume.TextAt("spec", "persistentVolumeReclaimPolicy") == "Retain";

    private static string? OwnerOf(JsonObject volume) =>
        volume.Annotation(HeldClaims.LentBy)
        ?? (volume.At("spec", "claimRef") is { } owner ? $"{owner.TextAt("namespace")}/{owner.TextAt("name")}" : null);
}
