using System.Text.RegularExpressions;
using Dr.Infrastructure.KeyMaterial;
using Dr.LiveCluster.Nodes;

namespace Dr.Sources.Kubeadm.Model;

/// <summary>Decides which paths of a node hold the configuration of its static pods and its kubelet. Pure.</summary>
internal static partial class ConfigurationPaths
{
    private static readonly string[] s_kubeconfigs =
    [
        "admin",
        "super-admin",
        "kubelet",
        "bootstrap-kubelet",
        "controller-manager",
        "scheduler",
    ];

    /// <summary>Whether it is a kubeconfig that kubeadm creates for each machine.</summary>
    public static bool IsKubeconfig(string path) => s_kubeconfigs.Any(name => path == $"/etc/kubernetes/{name}.conf");

    /// <summary>The host paths of the files that the pod's flags name.</summary>
    public static IEnumerable<string> NamedByFlags(StaticPod pod) =>
        pod
            .Flags.Where(flag => !IsOutput(flag))
            .SelectMany(flag => flag.Name == "tls-sni-cert-key" ? flag.Value.Split(':')[0].Split(',') : [flag.Value])
            .Select(pod.OnHost)
            .OfType<string>();

    /// <summary>The volumes that are captured whole.</summary>
    public static IEnumerable<string> VolumesOf(StaticPod pod) =>
        from volume in pod.Volumes
        let path = volume.HostPath
        where
            NamedPaths.IsConfiguration(path)
            && !StaticPod.IsWithin(StaticPod.Folder, path)
            && !pod.Flags.Any(flag => IsOutput(flag) && StaticPod.IsWithin(flag.Value, volume.MountPath))
        select path;

    /// <summary>The host paths that the files of the pod's flags name, directly or through other files. They need not exist.</summary>
    public static IReadOnlySet<string> NamedByFiles(StaticPod pod, IReadOnlyList<BundleFile> files)
    {
        var found = new HashSet<string>();
        var pending = new Queue<string>(NamedByFlags(pod));
        while (pending.TryDequeue(out var path))
        {
            if (files.FirstOrDefault(file => file.Path == path) is not { } file)
            {
                continue;
            }

            var text = KeyReading.Text(file);
            var relative = RelativeReference()
                .Matches(text)
                .Select(match => Path.GetFullPath(match.Groups["path"].Value, Path.GetDirectoryName(path)!));
            foreach (
                var named in NamedPaths.In(text).Select(pod.OnHost).OfType<string>().Concat(relative).Where(found.Add)
            )
            {
                pending.Enqueue(named);
            }
        }

        return found;
    }

    private static bool IsOutput(Flag flag) => flag.Name.Split('-').Any(word => word is "log" or "dir");

    // The API server resolves these keys of an AdmissionConfiguration and of a kubeconfig against the folder of the file.
    [GeneratedRegex(
        """\b(?:path|certificate-authority|client-certificate|client-key|tokenFile)"?: *["']?(?<path>[\w.][\w./@+-]*)"""
    )]
    private static partial Regex RelativeReference();
}
