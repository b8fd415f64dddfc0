using Dr.Errors;
using Dr.Infrastructure.KeyMaterial;
using Dr.Manifests;
using Dr.Opening;

namespace Dr.Sources.Kubeadm.Model;

/// <summary>Everything except the etcd snapshot that the rebuild of a kubeadm cluster needs. Held in memory only.</summary>
public sealed record KubeadmMaterial(KubeadmCluster Cluster, ControlPlaneFiles Files)
{
    /// <summary>Empty in a point of an earlier release.</summary>
    public NodeFiles Nodes { get; init; } = new([]);

    /// <summary>The files of that control plane if they were captured, and otherwise those of the one that was read.</summary>
    public ControlPlaneFiles ControlPlane(string node) =>
        HasControlPlane(node)
            ? new ControlPlaneFiles([
                .. Nodes.Of(node).UnionBy(Files.Authorities.Select(Files.File), file => file.Path),
            ])
            : Files;

    public bool HasControlPlane(string node) =>
        Cluster.Node(node) is { IsControlPlane: true } && Nodes.Of(node).Count > 0;

    /// <exception cref="KeyException">None of the identities opens the key material.</exception>
    /// <exception cref="IntegrityException">It is damaged or incomplete.</exception>
    public static async Task<KubeadmMaterial> OpenAsync(
        RecoveryPoint point,
        PointReader reader,
        CancellationToken cancellationToken
    )
    {
        var cluster = await OpenClusterAsync(point, reader, cancellationToken);
        if (!CanOpenKeys(point, reader))
        {
            throw new KeyException(
                $"the keys in {point.Id} are sealed to {string.Join(", ", KeysOf(point).Recipients)}, and none of the identities matches",
                "fetch the recovery identity from the safe, and put it where dr.yaml names it"
            );
        }

        using var tar = new MemoryStream(await ReadAsync(point, reader, ControlPlaneFiles.Artifact, cancellationToken));
        var files = new ControlPlaneFiles(BundleArchive.Read(tar));
        using var nodes = point.Manifest.Artifacts.Any(artifact => artifact.Name == NodeFiles.Artifact)
            ? new MemoryStream(await ReadAsync(point, reader, NodeFiles.Artifact, cancellationToken))
            : null;
        return files.Missing.Count == 0
            ? new KubeadmMaterial(cluster, files)
            {
                Nodes = new NodeFiles(nodes is null ? [] : BundleArchive.Read(nodes)),
            }
            : throw new IntegrityException(
                $"{ControlPlaneFiles.Artifact} of {point.Id} lacks {string.Join(", ", files.Missing)}",
                "restore from another point"
            );
    }

    public static async Task<KubeadmCluster> OpenClusterAsync(
        RecoveryPoint point,
        PointReader reader,
        CancellationToken cancellationToken
    ) => KubeadmCluster.Parse(await ReadAsync(point, reader, KubeadmCluster.Artifact, cancellationToken), point.Id);

    public static bool CanOpenKeys(RecoveryPoint point, PointReader reader) => reader.CanOpen(KeysOf(point));

    private static Manifests.ArtifactEntry KeysOf(RecoveryPoint point) =>
        point.Manifest.Artifacts.FirstOrDefault(artifact => artifact.Name == ControlPlaneFiles.Artifact)
        ?? throw new IntegrityException(
            $"point {point.Id} holds no {ControlPlaneFiles.Artifact}",
            "restore from another point"
        );

    private static async Task<byte[]> ReadAsync(
        RecoveryPoint point,
        PointReader reader,
        ArtifactName name,
        CancellationToken cancellationToken
    )
    {
        using var plain = new MemoryStream();
        await reader.CopyAsync(point, name, plain, cancellationToken);
        return plain.ToArray();
    }
}
