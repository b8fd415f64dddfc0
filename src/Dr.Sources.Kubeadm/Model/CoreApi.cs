using System.Text.Json.Nodes;
using Dr.Infrastructure.KeyMaterial;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Workloads;

namespace Dr.Sources.Kubeadm.Model;

/// <summary>Shorthands for the few built-in types that kubeadm support reads and writes.</summary>
public static class CoreApi
{
    public const string KubeSystem = "kube-system";

    public static readonly ResourceType Nodes = new("", "v1", "Node", "nodes", false);
    public static readonly ResourceType Pods = PodState.Type;
    public static readonly ResourceType ConfigMaps = new("", "v1", "ConfigMap", "configmaps", true);
    public static readonly ResourceType Secrets = new("", "v1", "Secret", "secrets", true);
    public static readonly ResourceType Volumes = new("", "v1", "PersistentVolume", "persistentvolumes", false);
    public static readonly ResourceType CsiNodes = new("storage.k8s.io", "v1", "CSINode", "csinodes", false);
    public static readonly ResourceType Leases = new("coordination.k8s.io", "v1", "Lease", "leases", true);

    public static ObjectName KubeadmConfig { get; } = new(ConfigMaps, KubeSystem, "kubeadm-config");

    /// <summary>Connects to one API server directly, so that the control-plane endpoint need not work from this machine.</summary>
    public static Task<ApiClient> ConnectAsync(
        ControlPlaneEndpoint server,
        ClientCredentials credentials,
        TimeProvider clock,
        CancellationToken cancellationToken
    ) =>
        ApiClient.ConnectAsync(
            new ClusterConnectionOptions { Direct = (server.Url, credentials) },
            clock,
            cancellationToken
        );

    /// <param name="selector">The query parameter <c>labelSelector</c> or <c>fieldSelector</c>, with its value.</param>
    public static async Task<IList<JsonNode?>> ListPodsAsync(
        this ApiClient api,
        string? space,
        (string, string?) selector,
        CancellationToken cancellationToken
    ) =>
        (
            await api.GetJsonAsync("list pods", ApiPath.With(ApiPath.Of(Pods, space), selector), cancellationToken)
        ).ListAt("items");

    public static async Task<IReadOnlyList<Workload>> ListWorkloadsAsync(
        this ApiClient api,
        CancellationToken cancellationToken
    )
    {
        var lists = await Task.WhenAll(
            Workload.Types.Select(type => api.ListAsync(type, content => Workload.Of(type, content), cancellationToken))
        );
        return [.. lists.SelectMany(list => list)];
    }
}
