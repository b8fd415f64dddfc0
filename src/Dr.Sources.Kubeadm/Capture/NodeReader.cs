using System.Security.Cryptography.X509Certificates;
using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KeyMaterial;
using Dr.Infrastructure.Yaml;
using Dr.LiveCluster.Nodes;
using Dr.Sources.Kubeadm.Model;

namespace Dr.Sources.Kubeadm.Capture;

/// <summary>Reads the files and the kubelet's settings of one machine. Writes nothing there.</summary>
internal sealed class NodeReader(IHost host)
{
    private const string KubeletScript = """
        process=$(systemctl show -p MainPID kubelet | cut -d= -f2)
        [ "$process" != 0 ] || { echo "its kubelet is not running" >&2; exit 1; }
        tr '\0' '\n' <"/proc/$process/cmdline"
        """;

    /// <returns>The files, and the names in the API server's certificate.</returns>
    /// <exception cref="DrException">It is not a control plane, or lacks a file.</exception>
    public async Task<(ControlPlaneFiles Files, IReadOnlyList<string> CertificateNames)> ReadControlPlaneAsync(
        CancellationToken cancellationToken
    )
    {
        var manifests = new ControlPlaneFiles(await ReadManifestsAsync(cancellationToken));
        manifests.Component(StaticPod.ControllerManager);
        manifests.Component(StaticPod.Scheduler);
        var others = await RemoteFiles.ReadAsync(host, manifests.Wanted, cancellationToken);
        var files = new ControlPlaneFiles([
            .. manifests.Files.UnionBy(others.Where(file => !manifests.IsDerived(file.Path)), file => file.Path),
        ]);
        while (
            await RemoteFiles.ReadSmallAsync(
                host,
                [.. files.Referenced.Except(files.Files.Select(file => file.Path))],
                cancellationToken
            )
                is [_, ..] named
        )
        {
            files = new ControlPlaneFiles([.. files.Files, .. named]);
        }

        return files.Missing.Count == 0
            ? (files, [.. others.Where(file => file.Path == files.NamedBy("tls-cert-file")).SelectMany(NamesIn)])
            : throw new HostException(
                $"a rebuild needs {string.Join(", ", files.Missing)}, which cannot be found",
                "put the file back, or let the SSH user read it (`sudo`); with an external CA, use `keys` instead of `kubeadm` in dr.yaml"
            );
    }

    /// <param name="known">The result of <see cref="ReadControlPlaneAsync"/> for this machine; null if it was not read yet.</param>
    /// <exception cref="DrException">The machine cannot be read.</exception>
    public async Task<NodeReading> ReadAsync(
        ClusterNode node,
        ControlPlaneFiles? known,
        CancellationToken cancellationToken
    )
    {
        var kubelet = await ReadKubeletAsync(cancellationToken);
        var named = await ReadKubeletFilesAsync(kubelet, cancellationToken);
        if (node.IsControlPlane)
        {
            var (plane, names) = known is null ? await ReadControlPlaneAsync(cancellationToken) : (known, []);
            var own = plane.Files.UnionBy(named, file => file.Path).ExceptBy(plane.Authorities, file => file.Path);
            return new NodeReading(node with { Kubelet = kubelet }, [.. own], names);
        }

        var manifests = await ReadManifestsAsync(cancellationToken);
        var mounted = await RemoteFiles.ReadAsync(
            host,
            [.. StaticPod.In(manifests).SelectMany(ConfigurationPaths.VolumesOf)],
            cancellationToken
        );
        // kubeadm join writes the kubeconfig and the certificate authority.
        var files = manifests
            .Concat(mounted)
            .UnionBy(named, file => file.Path)
            .Where(file => !ConfigurationPaths.IsKubeconfig(file.Path) && file.Path != kubelet.ClientAuthority());
        return new NodeReading(node with { Kubelet = kubelet }, [.. files], []);
    }

    // The kubelet ignores hidden files too.
    private async Task<IReadOnlyList<BundleFile>> ReadManifestsAsync(CancellationToken cancellationToken) =>
        [
            .. (await RemoteFiles.ReadAsync(host, [StaticPod.Folder], cancellationToken)).Where(file =>
                !Path.GetFileName(file.Path).StartsWith('.')
            ),
        ];

    private async Task<KubeletSettings> ReadKubeletAsync(CancellationToken cancellationToken)
    {
        var command = await host.RequireAsync(
            "read the kubelet's flags",
            HostCommand.Shell(KubeletScript),
            cancellationToken
        );
        var settings = new KubeletSettings(Flag.Parse(command.Split('\n', StringSplitOptions.RemoveEmptyEntries)), []);
        return
            settings.Flag("config") is { } path
            && await RemoteFiles.ReadAsync(host, [path], cancellationToken) is [var file]
            ? settings with
            {
                Configuration = YamlJson.ReadObject(KeyReading.Text(file), $"{path} on {host.Name}"),
            }
            : settings;
    }

    private async Task<IReadOnlyList<BundleFile>> ReadKubeletFilesAsync(
        KubeletSettings kubelet,
        CancellationToken cancellationToken
    )
    {
        var paths = NamedPaths
            .In($"{kubelet.Configuration} {string.Join(' ', kubelet.PortableFlags().Select(flag => $"={flag.Value}"))}")
            .Where(NamedPaths.IsConfiguration);
        return
        [
            .. await RemoteFiles.ReadSmallAsync(host, [.. paths], cancellationToken),
            .. await RemoteFiles.ReadAsync(
                host,
                kubelet.Flag("config-dir") is { } folder ? [folder] : [],
                cancellationToken
            ),
        ];
    }

    private static IEnumerable<string> NamesIn(BundleFile file)
    {
        using var certificate = KeyReading.Certificates(file).FirstOrDefault();
        var names = certificate?.Extensions.OfType<X509SubjectAlternativeNameExtension>().FirstOrDefault();
        return names is null
            ? []
            : [.. names.EnumerateDnsNames(), .. names.EnumerateIPAddresses().Select(address => $"{address}")];
    }
}

internal sealed record NodeReading(
    ClusterNode Node,
    IReadOnlyList<BundleFile> Files,
    IReadOnlyList<string> CertificateNames
);
