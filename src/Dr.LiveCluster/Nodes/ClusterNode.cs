using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.LiveCluster.Nodes;

/// <summary>A Node object, reduced to what a machine that replaces it takes over.</summary>
/// <param name="Address">Its first InternalIP.</param>
/// <param name="Labels">Without those that describe the machine.</param>
/// <param name="Taints">Without those that Kubernetes sets for conditions.</param>
/// <param name="CriSocket">The annotation that <c>kubeadm upgrade</c> needs before 1.34.</param>
public sealed record ClusterNode(
    string Name,
    string? Address,
    bool IsControlPlane,
    JsonObject Labels,
    JsonArray Taints,
    string? CriSocket
)
{
    public const string CriSocketAnnotation = "kubeadm.alpha.kubernetes.io/cri-socket";

    private static readonly string[] s_ofTheMachine =
    [
        "kubernetes.io/",
        "beta.kubernetes.io/",
        "node.kubernetes.io/instance-type",
        "feature.node.kubernetes.io/",
    ];
    private static readonly string[] s_ofConditions = ["node.kubernetes.io/", "node.cloudprovider.kubernetes.io/"];

    /// <summary>Null if the machine could not be read.</summary>
    public KubeletSettings? Kubelet { get; init; }

    /// <summary>This node without the labels that its storage drivers set. A driver cannot register on a node that has other values.</summary>
    /// <param name="csiNodes">The CSINode objects of the cluster.</param>
    public ClusterNode WithoutTopology(IEnumerable<JsonObject> csiNodes)
    {
        var labels = Labels.DeepClone().AsObject();
        var drivers = csiNodes
            .Where(node => node.TextAt("metadata", "name") == Name)
            .SelectMany(node => node.ListAt("spec", "drivers"));
        foreach (var key in drivers.SelectMany(driver => driver.ListAt("topologyKeys")))
        {
            labels.Remove($"{key}");
        }

        return this with
        {
            Labels = labels,
        };
    }

    public static ClusterNode Of(JsonObject node) =>
        new(
            node.TextAt("metadata", "name")!,
            node.ListAt("status", "addresses")
                .FirstOrDefault(address => address.TextAt("type") == "InternalIP")
                .TextAt("address"),
            (
                node.Label("node-role.kubernetes.io/control-plane")
                ?? node.Label("node-role.kubernetes.io/master")
                ?? node.Label("node-role.kubernetes.io/etcd")
            )
                is not null,
            new JsonObject(
                (node.ObjectAt("metadata", "labels") ?? [])
                    .Where(label => !StartsWithAny(label.Key, s_ofTheMachine))
                    .Select(label => KeyValuePair.Create(label.Key, label.Value?.DeepClone()))
            ),
            [
                .. node.ListAt("spec", "taints")
                    .Where(taint => !StartsWithAny(taint.TextAt("key"), s_ofConditions))
                    .Select(taint => taint!.DeepClone()),
            ],
            node.Annotation(CriSocketAnnotation)
        );

    private static bool StartsWithAny(string? key, string[] prefixes) =>
        prefixes.Any(prefix => key?.StartsWith(prefix, StringComparison.Ordinal) == true);
}
