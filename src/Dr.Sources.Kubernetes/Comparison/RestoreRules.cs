using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Selection;

namespace Dr.Sources.Kubernetes.Comparison;

/// <summary>What a restore leaves out of what was captured, and why. Pure.</summary>
public static class RestoreRules
{
    public static readonly LeftOutRule NotSelected = new(
        "not-selected",
        "The selection (`--select`, `objects.select`, `objects.namespaces`) does not cover it."
    );

    public static readonly LeftOutRule ServersOwn = new(
        "servers-own",
        "Each API server creates the service `default/kubernetes` and its endpoints with its own address."
    );

    public static readonly LeftOutRule Finished = new(
        "finished",
        "A finished job or pod would run a second time (`objects.jobs: all` includes it)."
    );

    public static readonly LeftOutRule Order = new(
        "order",
        "Creating it starts an operation (a restore by Rancher's backup operator or Velero, a Tekton or Argo run, a cert-manager order), which would run a second time (`objects.jobs: all` includes it)."
    );

    public static readonly LeftOutRule LostVolume = new(
        "lost-volume",
        "A persistent volume whose disk is assumed lost would bind claims to missing storage (`objects.volumes: keep` includes it)."
    );

    public static readonly LeftOutRule VolumeSnapshot = new(
        "volume-snapshot",
        "A CSI volume snapshot that is created again takes a new snapshot under the old name, or may delete the old one with it."
    );

    public static readonly LeftOutRule OperatorService = new(
        "operator-service",
        "CloudNativePG creates the services of a Cluster, and deletes those that exist before the Cluster does."
    );

    public static IReadOnlyList<LeftOutRule> All { get; } =
    [NotSelected, ServersOwn, Finished, Order, LostVolume, VolumeSnapshot, OperatorService];

    // Their operators read completion from the status, and a newly created object has none.
    private static readonly HashSet<string> s_orders =
    [
        "restores.resources.cattle.io",
        "restores.velero.io",
        "deletebackuprequests.velero.io",
        "podvolumerestores.velero.io",
        "datadownloads.velero.io",
        "pipelineruns.tekton.dev",
        "taskruns.tekton.dev",
        "customruns.tekton.dev",
        "workflows.argoproj.io",
        "orders.acme.cert-manager.io",
        "challenges.acme.cert-manager.io",
        "certificaterequests.cert-manager.io",
        "etcdbackups.management.cattle.io",
        "clusterscans.cis.cattle.io",
    ];

    /// <summary>Null if the object is restored, provided that it is selected.</summary>
    public static LeftOutRule? Why(ObjectName name, IndexEntry entry, ObjectsInventory inventory) =>
        name.Type == ApiTypes.Services && entry.Owners.Any(CloudNativePg.IsCluster)
            ? OperatorService
            : Why(name, entry.Finished, inventory);

    /// <summary>The same, regardless of its owners.</summary>
    /// <param name="isFinished">From the index.</param>
    public static LeftOutRule? Why(ObjectName name, bool isFinished, ObjectsInventory inventory) =>
        IsServersOwn(name) ? ServersOwn
        : isFinished && inventory.Jobs == JobMode.SkipFinished ? Finished
        : s_orders.Contains(name.Type.Name) && inventory.Jobs == JobMode.SkipFinished ? Order
        : name.Type.Name == "persistentvolumes" && inventory.Volumes != VolumeMode.Keep ? LostVolume
        : IsVolumeSnapshot(name.Type) ? VolumeSnapshot
        : null;

    /// <summary>
    /// Whether a stored object has finished, and cannot be restored as such. A job returns with its status, unless the cluster would soon
    /// delete it for its age.
    /// </summary>
    public static bool WouldRunAgain(ResourceType type, JsonObject served, bool isCopy) =>
        IndexEntry.IsFinished(type, served)
        && (isCopy || type.Name != "jobs.batch" || served.At("spec", "ttlSecondsAfterFinished") is not null);

    /// <summary>Words that follow a number of objects.</summary>
    public static string Describe(string code) =>
        code == NotSelected.Code ? "not selected"
        : code == ServersOwn.Code ? "that the API server creates"
        : code == Finished.Code ? "that had finished"
        : code == Order.Code ? "that would start an operation"
        : code == LostVolume.Code ? "of lost volumes"
        : code == VolumeSnapshot.Code ? "of volume snapshots"
        : code == OperatorService.Code ? "that an operator creates"
        : $"({code})";

    /// <summary>Whether every cluster creates this object itself. It is updated to the captured state even if existing objects are kept.</summary>
    public static bool IsEveryClusters(ObjectName name) =>
        name.Type.Name switch
        {
            "namespaces" => name.Name is "default" or "kube-system" or "kube-public" or "kube-node-lease",
            "serviceaccounts" => name.Name == "default",
            _ => false,
        };

    /// <summary>Whether such an object is still as the cluster created it, with no additions by a user or a tool.</summary>
    public static bool IsUntouched(ObjectName name, JsonObject found) =>
        found["imagePullSecrets"] is not JsonArray { Count: > 0 }
        && HasOnlyKnown(name, found, "labels")
        && HasOnlyKnown(name, found, "annotations");

    private static bool HasOnlyKnown(ObjectName name, JsonObject found, string map) =>
        found.ObjectAt("metadata", map)?.All(entry => KnownKeys.Are(name.Type.Name, $"/metadata/{map}", entry.Key))
        != false;

    private static bool IsVolumeSnapshot(ResourceType type) =>
        type.Group is "snapshot.storage.k8s.io" or "groupsnapshot.storage.k8s.io"
        && !type.Plural.EndsWith("classes", StringComparison.Ordinal);

    private static bool IsServersOwn(ObjectName name) =>
        name is { Namespace: "default", Name: "kubernetes" }
        && (name.Type.Name is "services" or "endpoints" or "endpointslices.discovery.k8s.io");
}
