using Dr.Infrastructure.KeyMaterial;

namespace Dr.Sources.Kubeadm.Model;

/// <summary>The artifact <c>kubeadm/nodes.tar</c>: the files of each machine, below a folder with the name of its node.</summary>
public sealed record NodeFiles(IReadOnlyList<BundleFile> Files)
{
    /// <summary>The folder for the machines of an external etcd. No node can have this name.</summary>
    public const string ExternalEtcd = "_etcd";

    public static readonly ArtifactName Artifact = ArtifactName.Parse("kubeadm/nodes.tar");

    /// <summary>The key of the certificate authority of an external etcd; null if it was not found.</summary>
    public BundleFile? EtcdAuthorityKey => Of(ExternalEtcd) is [var key, ..] ? key : null;

    public static IEnumerable<BundleFile> Below(string node, IEnumerable<BundleFile> files) =>
        files.Select(file => file with { Path = $"/{node}{file.Path}" });

    /// <summary>With the paths that they had on the machine.</summary>
    public IReadOnlyList<BundleFile> Of(string node) =>
        [
            .. Files
                .Where(file => StaticPod.IsWithin(file.Path, $"/{node}"))
                .Select(file => file with { Path = file.Path[(node.Length + 1)..] }),
        ];
}
