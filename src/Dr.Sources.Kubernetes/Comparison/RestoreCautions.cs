using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Comparison;

/// <summary>Finds selected objects whose meaning a restore from manifests cannot recover. Pure.</summary>
public static class RestoreCautions
{
    /// <summary>Null for nearly every object.</summary>
    public static Finding? Of(ObjectName name, JsonObject content, ObjectsInventory inventory) =>
        name.Type.Name switch
        {
            "volumesnapshots.snapshot.storage.k8s.io" => new Finding(
                Severity.Warning,
                Codes.Objects.VolumeSnapshot,
                $"{name}",
                "is not restored: creating it again would take a new snapshot under the old name",
                "if the storage system still has the snapshot, import it as a pre-provisioned VolumeSnapshotContent"
            ),
            "persistentvolumeclaims" when DataSourceOf(content, inventory) is { } source => new Finding(
                Severity.Warning,
                Codes.Objects.ClaimDataSource,
                $"{name}",
                $"will be filled from {source.TextAt("kind")} {source.TextAt("name")}: it stays pending without that, and does not get its later data",
                "provide the data source, or create the claim again without it and restore its data by other means"
            ),
            "clusters.management.cattle.io" or "clusters.provisioning.cattle.io" => new Finding(
                Severity.Warning,
                Codes.Objects.RancherState,
                $"{name}",
                "Rancher 2 keeps this cluster's credentials and state in Secrets, tokens and status; from the manifest alone it may provision the cluster again",
                "restore the etcd snapshot instead, or keep Rancher stopped until you have restored its own backup"
            ),
            _ => null,
        };

    // why: a claim that keeps its volume is not provisioned again
    private static JsonObject? DataSourceOf(JsonObject claim, ObjectsInventory inventory) =>
        inventory.Volumes == VolumeMode.Keep && claim.TextAt("spec", "volumeName") is not null
            ? null
            : claim.ObjectAt("spec", "dataSourceRef") ?? claim.ObjectAt("spec", "dataSource");
}
