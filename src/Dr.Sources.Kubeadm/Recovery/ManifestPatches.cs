using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Infrastructure.KeyMaterial;
using Dr.Json;
using Dr.LiveCluster.Nodes;
using Dr.Recovery;
using Dr.Sources.Kubeadm.Model;
using Dr.Sources.Kubeadm.Planning;

namespace Dr.Sources.Kubeadm.Recovery;

/// <summary>
/// Patches for kubeadm with what its configuration cannot say: a node's own kubelet settings, a component's environment, resources,
/// probes and repeated flags, and volumes of etcd.
/// </summary>
internal static class ManifestPatches
{
    private const string Container = "/spec/containers/0";

    public static string FolderIn(string drFolder) => $"{drFolder}/patches";

    public static IEnumerable<BundleFile> Of(NodeConfiguration node, HostEntry host)
    {
        yield return File("kubeletconfiguration+json", node.KubeletPatch());
        var files = node.ControlPlane;
        foreach (var pod in KubeadmSteps.IsControlPlane(host) ? files.Components.Select(files.Component) : [])
        {
            yield return File($"{pod.Name}+strategic", Merged(pod));
            yield return File($"{pod.Name}1+json", Replaced(pod, files.Address.Host, host));
        }

        BundleFile File(string name, byte[] content) =>
            new(
                $"{FolderIn(KubeadmSession.FolderOn(host))}/{name}.json",
                UnixFileMode.UserRead | UnixFileMode.UserWrite,
                "root",
                "root",
                content
            );
    }

    private static byte[] Replaced(StaticPod pod, string oldAddress, HostEntry host)
    {
        var repeated = KubeadmConfiguration
            .FlagsOf(pod, oldAddress, host)
            .GroupBy(flag => flag.Name)
            .SelectMany(same => same.Skip(1));
        // kubeadm's probes use HTTP. Without anonymous access they fail, so such clusters have replaced or removed them.
        var probes = StaticPod.Probes.Where(probe =>
            pod.Name == StaticPod.ApiServer && pod.Settings[probe]?["httpGet"] is null
        );
        JsonArray operations =
        [
            .. repeated.Select(flag => Add("command/-", $"--{flag.Name}={flag.Value}")),
            .. probes.Select(probe =>
                Add(
                    probe,
                    JsonNode.Parse(
                        AddressText.Replace(JsonSerializer.Serialize(pod.Settings[probe]), oldAddress, host.Address)
                    )
                )
            ),
        ];
        return Encoding.UTF8.GetBytes(operations.ToJsonString());

        static JsonObject Add(string path, JsonNode? value) =>
            new()
            {
                ["op"] = "add",
                ["path"] = $"{Container}/{path}",
                ["value"] = value,
            };
    }

    private static byte[] Merged(StaticPod pod)
    {
        var volumes = pod
            .Volumes.Where(volume => pod.Name == StaticPod.Etcd && volume.Name is not ("etcd-data" or "etcd-certs"))
            .ToList();
        var container = new
        {
            pod.Name,
            Env = pod.Settings["env"],
            Resources = pod.Settings["resources"],
            VolumeMounts = volumes.Select(volume => new
            {
                volume.Name,
                volume.MountPath,
                volume.ReadOnly,
            }),
        };
        var onHost = volumes.Select(volume => new { volume.Name, HostPath = new { Path = volume.HostPath } });
        return DrJson.ToBytes(new { Spec = new { Containers = new[] { container }, Volumes = onHost } });
    }
}
