using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KeyMaterial;
using Dr.LiveCluster.Nodes;
using Dr.Sources.Kubeadm.Model;

namespace Dr.Sources.Kubeadm.Capture;

/// <summary>Adds what each machine has of its own to the reading of one control plane. A machine that cannot be read fails nothing.</summary>
/// <param name="login">Gives the host for an address or a name.</param>
internal sealed class MachineReader(Func<string, IHost> login)
{
    private const int MaxConnections = 16;

    // Where Kubespray, kubeadm's guide and the usual cfssl recipes keep the authority.
    private static readonly string[] s_etcdFolders =
    [
        "/etc/ssl/etcd/ssl",
        "/etc/kubernetes/pki/etcd",
        "/etc/etcd",
        "/etc/etcd/pki",
        "/etc/etcd/ssl",
    ];

    /// <param name="first">The control plane that <paramref name="reading"/> is from.</param>
    public async Task<KubeadmReading> CompleteAsync(
        KubeadmReading reading,
        IHost first,
        CancellationToken cancellationToken
    )
    {
        var (cluster, files) = reading.Material;
        var results = new (NodeReading Reading, Finding? Finding)[cluster.Nodes.Count];
        await Parallel.ForAsync(
            0,
            results.Length,
            new ParallelOptions { MaxDegreeOfParallelism = MaxConnections, CancellationToken = cancellationToken },
            async (index, stop) => results[index] = await ReadAsync(cluster.Nodes[index], first, files, stop)
        );
        var nodes = results.Select(result => result.Reading).ToList();
        var key = await FindEtcdAuthorityKeyAsync(reading.Material, first, cancellationToken);
        var pods = nodes
            .SelectMany(node => StaticPod.In(node.Files))
            .Where(pod => !StaticPod.Components.Contains(pod.Name));
        var material = reading.Material with
        {
            Cluster = cluster with
            {
                Nodes = [.. nodes.Select(node => node.Node)],
                StaticPods = [.. cluster.StaticPods.Union(pods.Select(pod => Path.GetFileName(pod.Path)))],
                CertificateNames = [.. cluster.CertificateNames.Union(nodes.SelectMany(node => node.CertificateNames))],
                HasEtcdAuthorityKey = key is not null,
            },
            Nodes = new NodeFiles([
                .. nodes.SelectMany(node => NodeFiles.Below(node.Node.Name, node.Files)),
                .. NodeFiles.Below(NodeFiles.ExternalEtcd, key is null ? [] : [key]),
            ]),
        };
        return reading with
        {
            Material = material,
            Findings =
            [
                .. reading.Findings,
                .. results.Select(result => result.Finding).OfType<Finding>(),
                .. RebuildLimits.Of(material),
            ],
        };
    }

    private async Task<(NodeReading Reading, Finding? Finding)> ReadAsync(
        ClusterNode node,
        IHost first,
        ControlPlaneFiles files,
        CancellationToken cancellationToken
    )
    {
        var isFirst = node.IsControlPlane && node.Address == files.Address.Host;
        DrException? failure = null;
        // why the name too: the user's SSH configuration and known hosts may have only that
        foreach (var host in isFirst ? [first] : new[] { node.Address, node.Name }.OfType<string>().Select(login))
        {
            try
            {
                return (await new NodeReader(host).ReadAsync(node, isFirst ? files : null, cancellationToken), null);
            }
            catch (DrException exception) when (exception.Code != ErrorCode.Cancelled)
            {
                failure ??= exception;
            }
        }

        return (
            new NodeReading(node, [], []),
            new Finding(
                Severity.Notice,
                Codes.Kubeadm.NodeUnread,
                node.Name,
                $"its own settings and files are not captured: {failure!.Message}",
                $"{failure.Hint}; kubeadm.ssh in dr.yaml sets the login"
            )
        );
    }

    private async Task<BundleFile?> FindEtcdAuthorityKeyAsync(
        KubeadmMaterial material,
        IHost first,
        CancellationToken cancellationToken
    )
    {
        if (material.Cluster.DataDirectory is not null || material.Files.NamedBy("etcd-cafile") is not { } authority)
        {
            return null;
        }

        var stem = Path.GetFileNameWithoutExtension(authority);
        var wanted = KeyReading.PublicKey(material.Files.File(authority));
        var paths =
            from folder in s_etcdFolders.Prepend(Path.GetDirectoryName(authority))
            from name in new[] { "ca-key.pem", "ca.key", $"{stem}-key.pem", $"{stem}.key" }
            select $"{folder}/{name}";
        var members = material.Cluster.EtcdEndpoints.Select(text =>
            Uri.TryCreate(text, UriKind.Absolute, out var url) ? url.IdnHost : null
        );
        foreach (var host in members.OfType<string>().Select(login).Prepend(first))
        {
            try
            {
                var found = await RemoteFiles.ReadSmallAsync(host, [.. paths.Distinct()], cancellationToken);
                if (found.FirstOrDefault(file => wanted is not null && KeyReading.PublicKey(file) == wanted) is { } key)
                {
                    return key;
                }
            }
            catch (HostException)
            {
                // Another member may have the key. If none has, that is reported as a limit of the rebuild.
            }
        }

        return null;
    }
}
