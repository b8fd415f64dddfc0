using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Cluster;

/// <summary>A pod that uses claims or host paths and has not finished.</summary>
/// <param name="Name"><c>NAMESPACE/NAME</c>.</param>
/// <param name="Node">Null until it is scheduled.</param>
/// <param name="Claims">Each as <c>NAMESPACE/CLAIM</c>.</param>
public sealed record ClusterPod(
    string Name,
    string? Node,
    IReadOnlyList<string> Claims,
    IReadOnlyList<PodContainer> Containers
)
{
    /// <summary>The paths that it mounts from its node without a claim.</summary>
    public IReadOnlyList<string> HostPaths { get; init; } = [];

    /// <summary>The keys of its annotations that define a hook or an exclusion of Velero.</summary>
    public IReadOnlyList<string> VeleroAnnotations { get; init; } = [];

    public string Uid { get; init; } = "";

    public PodPlacement? Placement { get; init; }

    /// <summary>Whether it is one of Dr's, which only mounts a claim.</summary>
    public bool IsHelper =>
        Name.Contains($"/{HeldClaims.HelperPrefix}", StringComparison.Ordinal)
        || Name.Contains($"/{ClusterStorage.ReaderPrefix}", StringComparison.Ordinal);

    /// <summary>It has no node yet, or none of its containers runs and a controller would replace it.</summary>
    public bool IsWaiting =>
        Node is null || (!IsRunning && ContainerIds.Count == 0 && Placement?.Owner is not null && !IsHelper);

    /// <summary>The kubelet has mounted its volumes, and started its containers.</summary>
    public bool IsRunning { get; init; }

    /// <summary>It is being deleted.</summary>
    public bool IsEnding { get; init; }

    /// <summary>Its generic ephemeral volumes, each as <c>NAMESPACE/CLAIM</c>.</summary>
    public IReadOnlyList<string> EphemeralClaims { get; init; } = [];

    /// <summary>Of all its running containers, sidecars too, each as <c>RUNTIME://ID</c>.</summary>
    public IReadOnlyList<string> ContainerIds { get; init; } = [];

    /// <summary>The smallest limit on its temporary files, in bytes. Above it, the kubelet evicts the pod. Null if there is none.</summary>
    public long? EphemeralLimit { get; init; }

    /// <summary>Null for any other pod.</summary>
    public static ClusterPod? Of(JsonObject pod)
    {
        var name = $"{pod.TextAt("metadata", "namespace")}/{pod.TextAt("metadata", "name")}";
        var claims = (
            from volume in pod.ListAt("spec", "volumes")
            let claim = volume.TextAt("persistentVolumeClaim", "claimName") is { } named
                ? $"{pod.TextAt("metadata", "namespace")}/{named}"
            : volume.At("ephemeral") is null ? null
            : $"{name}-{volume.TextAt("name")}"
            where claim is not null
            select claim
        ).ToList();
        var running = pod.ListAt("status", "containerStatuses")
            .Concat(pod.ListAt("status", "initContainerStatuses"))
            .Where(status => status.At("state", "running") is not null)
            .ToDictionary(status => status.TextAt("name")!, status => status.TextAt("containerID"));
        var containers = pod.ListAt("spec", "containers").Select(container => container.TextAt("name")!);
        var paths = pod.ListAt("spec", "volumes")
            .Select(volume => volume.TextAt("hostPath", "path"))
            .OfType<string>()
            .ToList();
        return claims.Count + paths.Count == 0 || pod.TextAt("status", "phase") is "Succeeded" or "Failed"
            ? null
            : new ClusterPod(
                name,
                pod.TextAt("spec", "nodeName"),
                claims,
                [.. containers.Select(container => new PodContainer(container, running.GetValueOrDefault(container)))]
            )
            {
                HostPaths = paths,
                VeleroAnnotations =
                [
                    .. (pod.ObjectAt("metadata", "annotations") ?? []).Select(entry => entry.Key).Where(IsOfVelero),
                ],
                Placement = NodeRules.PlacementOf(pod, claims),
                ContainerIds = [.. running.Values.OfType<string>()],
                EphemeralLimit = EphemeralLimitOf(pod),
                Uid = pod.TextAt("metadata", "uid") ?? "",
                IsRunning = pod.TextAt("status", "phase") == "Running",
                IsEnding = pod.At("metadata", "deletionTimestamp") is not null,
                EphemeralClaims =
                [
                    .. pod.ListAt("spec", "volumes")
                        .Where(volume => volume.At("ephemeral") is not null)
                        .Select(volume => $"{name}-{volume.TextAt("name")}"),
                ],
            };
    }

    private static bool IsOfVelero(string annotation) =>
        annotation
            is "pre.hook.backup.velero.io/command"
                or "post.hook.backup.velero.io/command"
                or "init.hook.restore.velero.io/container-image"
                or "post.hook.restore.velero.io/command"
                or "backup.velero.io/backup-volumes-excludes";

    private static long? EphemeralLimitOf(JsonObject pod) =>
        pod.ListAt("spec", "containers")
            .Select(container => container.TextAt("resources", "limits", "ephemeral-storage"))
            .Concat(pod.ListAt("spec", "volumes").Select(volume => volume.TextAt("emptyDir", "sizeLimit")))
            .OfType<string>()
            .Min(limit => (long?)Quantity.Bytes(limit));
}

/// <param name="Id"><c>RUNTIME://ID</c>; null unless it is running.</param>
public sealed record PodContainer(string Name, string? Id);
