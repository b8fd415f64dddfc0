using System.Text.Json.Nodes;
using Dr.Infrastructure.KeyMaterial;
using Dr.Json;
using Dr.Recovery;
using Dr.Sources.Machines.Planning;

namespace Dr.Sources.Machines.Kubeadm.Recovery;

/// <summary>
/// Patches for kubeadm with what its configuration cannot say: a component's environment, resources, probes and repeated flags, the
/// volumes of etcd, and the node's own kubelet settings. Pure.
/// </summary>
internal static class KubeadmPatches
{
    private const string Container = "/spec/containers/0";

    public static string FolderOn(HostEntry host) => $"{KubeadmSession.FolderOn(host)}/patches";

    public static IEnumerable<BundleFile> Of(NodeSetup setup)
    {
        yield return File(setup, "kubeletconfiguration+merge", setup.KubeletPatch);
        foreach (var pod in KubeadmSteps.IsControlPlane(setup.Host) ? setup.ControlPlane.Components : [])
        {
            yield return File(setup, $"{pod.Name}+strategic", Merged(pod));
            yield return File(setup, $"{pod.Name}+json", Replaced(setup, pod).ToList());
        }
    }

    private static BundleFile File(NodeSetup setup, string name, object patch) =>
        new(
            $"{FolderOn(setup.Host)}/{name}.json",
            UnixFileMode.UserRead | UnixFileMode.UserWrite,
            "root",
            "root",
            DrJson.ToBytes(patch)
        );

    private static object Merged(StaticPod pod)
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
        return new { Spec = new { Containers = new[] { container }, Volumes = onHost } };
    }

    // kubeadm's own probes fail if the API server refuses anonymous requests.
    private static IEnumerable<object> Replaced(NodeSetup setup, StaticPod pod)
    {
        foreach (var key in StaticPod.ProbeSettings)
        {
            var value = pod.Settings[key] is { } captured ? JsonNode.Parse(setup.Move(captured.ToJsonString())) : null;
            // Only a member that exists can be removed.
            yield return new
            {
                Op = "add",
                Path = $"{Container}/{key}",
                Value = value ?? new JsonObject(),
            };
            if (value is null)
            {
                yield return new { Op = "remove", Path = $"{Container}/{key}" };
            }
        }

        foreach (var flag in setup.FlagsOf(pod).GroupBy(flag => flag.Name).SelectMany(same => same.Skip(1)))
        {
            yield return new
            {
                Op = "add",
                Path = $"{Container}/command/-",
                Value = $"--{flag.Name}={flag.Value}",
            };
        }
    }
}
