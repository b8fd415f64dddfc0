using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Infrastructure.KeyMaterial;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Yaml;
using Dr.LiveCluster.Nodes;

namespace Dr.Sources.Kubeadm.Model;

/// <summary>The first container of a static pod manifest.</summary>
/// <param name="Path">Of the manifest.</param>
/// <param name="Flags">Without the leading dashes, in their order.</param>
public sealed record StaticPod(
    string Path,
    string Name,
    string Image,
    IReadOnlyList<Flag> Flags,
    IReadOnlyList<HostPathVolume> Volumes
)
{
    public const string Folder = "/etc/kubernetes/manifests";
    public const string ApiServer = "kube-apiserver";
    public const string ControllerManager = "kube-controller-manager";
    public const string Scheduler = "kube-scheduler";
    public const string Etcd = "etcd";

    /// <summary>The static pods that kubeadm writes.</summary>
    public static IReadOnlyList<string> Components { get; } = [Etcd, ApiServer, ControllerManager, Scheduler];

    public static IReadOnlyList<string> Probes { get; } = ["livenessProbe", "readinessProbe", "startupProbe"];

    /// <summary>The <c>env</c>, <c>resources</c> and probes of the container.</summary>
    public JsonObject Settings { get; init; } = [];

    /// <summary>Whether the pod has further containers or init containers.</summary>
    public bool HasSidecars { get; init; }

    /// <summary>The pods among these files.</summary>
    public static IReadOnlyList<StaticPod> In(IEnumerable<BundleFile> files) =>
        [
            .. files
                .Where(file => System.IO.Path.GetDirectoryName(file.Path) == Folder)
                .Select(Parse)
                .OfType<StaticPod>(),
        ];

    /// <summary>Null if the file is not a pod that Dr can read.</summary>
    public static StaticPod? Parse(BundleFile file)
    {
        try
        {
            var pod = YamlJson.ReadObject(KeyReading.Text(file), file.Path);
            return
                pod.TextAt("metadata", "name") is { } name
                && pod.ListAt("spec", "containers") is [JsonObject container, ..]
                ? new StaticPod(
                    file.Path,
                    name,
                    container.TextAt("image") ?? "",
                    FlagsOf(container),
                    VolumesOf(pod, container)
                )
                {
                    HasSidecars =
                        pod.ListAt("spec", "containers").Count + pod.ListAt("spec", "initContainers").Count > 1,
                    Settings = new JsonObject(
                        container
                            .Where(member => member.Key is "env" or "resources" || Probes.Contains(member.Key))
                            .Select(member => KeyValuePair.Create(member.Key, member.Value?.DeepClone()))
                    ),
                }
                : null;
        }
        catch (IntegrityException)
        {
            // why not reported here: the message could quote a secret, and callers report a component that is missing
            return null;
        }
    }

    public string? Flag(string name) => Flags.LastOrDefault(flag => flag.Name == name)?.Value;

    /// <summary>Where a path of the container is on the host; null if it is part of the image.</summary>
    public string? OnHost(string path) =>
        Volumes.Where(volume => IsWithin(path, volume.MountPath)).MaxBy(volume => volume.MountPath.Length)
            is { } mounted
            ? mounted.HostPath + path[mounted.MountPath.Length..]
            : null;

    public static bool IsWithin(string path, string folder) =>
        $"{path}/".StartsWith($"{folder}/", StringComparison.Ordinal);

    private static List<Flag> FlagsOf(JsonNode container) =>
        LiveCluster.Nodes.Flag.Parse([
            .. container.ListAt("command").Concat(container.ListAt("args")).Select(word => $"{word}"),
        ]);

    private static List<HostPathVolume> VolumesOf(JsonNode pod, JsonNode container) =>
        [
            .. from mount in container.ListAt("volumeMounts")
            join volume in pod.ListAt("spec", "volumes") on mount.TextAt("name") equals volume.TextAt("name")
            let path = volume.TextAt("hostPath", "path")
            where path is not null
            select new HostPathVolume(
                mount.TextAt("name")!,
                System.IO.Path.Join(path, mount.TextAt("subPath")).TrimEnd('/'),
                mount.TextAt("mountPath")?.TrimEnd('/') ?? "",
                mount.IsTrueAt("readOnly"),
                volume.TextAt("hostPath", "type") ?? ""
            ),
        ];
}

public sealed record HostPathVolume(string Name, string HostPath, string MountPath, bool ReadOnly, string Type);
