using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Json;
using Dr.LiveCluster.Nodes;

namespace Dr.Sources.Kubeadm.Model;

/// <summary>The artifact <c>kubeadm/cluster.json</c>: what a rebuild must know before an API server runs. It holds no key.</summary>
/// <param name="ClusterConfiguration">From the ConfigMap <c>kube-system/kubeadm-config</c>.</param>
/// <param name="KubeletConfiguration">From the ConfigMap <c>kube-system/kubelet-config</c>.</param>
/// <param name="Endpoint">The control-plane endpoint, or the address of the API server if none is configured.</param>
/// <param name="DataDirectory">Of the stacked etcd; null if etcd is external.</param>
/// <param name="StaticPods">File names of the manifests that kubeadm did not write.</param>
/// <param name="ReadyWorkloads">Each as <c>Kind/namespace/name</c>.</param>
public sealed record KubeadmCluster(
    JsonObject ClusterConfiguration,
    JsonObject KubeletConfiguration,
    string Endpoint,
    string? DataDirectory,
    IReadOnlyList<string> StaticPods,
    IReadOnlyList<ClusterNode> Nodes,
    IReadOnlyList<string> ReadyWorkloads
)
{
    public static ObjectName ConfigMap { get; } = new(ApiTypes.ConfigMaps, ApiCalls.KubeSystem, "kubeadm-config");

    public static readonly ArtifactName Artifact = ArtifactName.Parse("kubeadm/cluster.json");

    /// <summary>The DNS names and addresses in the certificates of the API servers.</summary>
    public IReadOnlyList<string> CertificateNames { get; init; } = [];

    /// <summary>The client URLs of an external etcd.</summary>
    public IReadOnlyList<string> EtcdEndpoints { get; init; } = [];

    /// <summary>Whether the point has the key with which the members of an external etcd get new certificates.</summary>
    public bool HasEtcdAuthorityKey { get; init; }

    public string KubernetesVersion => ClusterConfiguration.TextAt("kubernetesVersion") ?? "";

    /// <exception cref="IntegrityException">It is not such a document.</exception>
    public static KubeadmCluster Parse(byte[] json, RecoveryPointId point)
    {
        try
        {
            return JsonSerializer.Deserialize<KubeadmCluster>(json, DrJson.Options)
                ?? throw new JsonException("it is empty");
        }
        catch (JsonException exception)
        {
            throw new IntegrityException(
                $"cannot read {Artifact} of {point}: {exception.Message}",
                "restore from another point, and report this",
                exception
            );
        }
    }

    public ClusterNode? Node(string name) => Nodes.FirstOrDefault(node => node.Name == name);
}
