using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Cluster;

/// <summary>The rules by which Kubernetes matches pods and volumes to nodes. Pure.</summary>
internal static class NodeRules
{
    private const string OfKubernetes = "node.kubernetes.io/";
    private const string Required = "requiredDuringSchedulingIgnoredDuringExecution";

    /// <param name="claims">Each as <c>NAMESPACE/CLAIM</c>.</param>
    public static PodPlacement PlacementOf(JsonObject pod, IEnumerable<string> claims) =>
        new(pod.TextAt("metadata", "name")!, [.. claims.Select(claim => ClaimName.Of(claim).Name)])
        {
            Owner = pod.ListAt("metadata", "ownerReferences")
                .FirstOrDefault(owner => (bool?)owner.At("controller") == true)
                .TextAt("name"),
            NodeSelector = pod.ObjectAt("spec", "nodeSelector")?.DeepClone().AsObject(),
            NodeTerms = Copy(pod.ListAt("spec", "affinity", "nodeAffinity", Required, "nodeSelectorTerms")),
            Tolerations = Copy(pod.ListAt("spec", "tolerations").Where(toleration => !IsOfKubernetes(toleration))),
            AvoidsSiblings = pod.ListAt("spec", "affinity", "podAntiAffinity", Required).Count > 0,
        };

    public static bool CanRun(PodPlacement pod, JsonObject node) =>
        (pod.NodeSelector ?? []).All(label => node.Label(label.Key) == label.Value.AsText())
        && Allow(pod.NodeTerms ?? [], node)
        && OwnTaintsOf(node).All(taint => (pod.Tolerations ?? []).Any(toleration => Tolerates(toleration, taint)));

    /// <summary>Neither cordoned nor down. A node that has just joined is not ready yet, and counts as usable.</summary>
    public static bool IsUsable(JsonObject node) =>
        (bool?)node.At("spec", "unschedulable") != true && node.Condition("Ready").TextAt("status") != "Unknown";

    /// <summary>The taints that keep pods away, without those that Kubernetes sets for a node's condition.</summary>
    public static IEnumerable<JsonNode?> OwnTaintsOf(JsonObject? node) =>
        node.ListAt("spec", "taints")
            .Where(taint => !IsOfKubernetes(taint) && taint.TextAt("effect") != "PreferNoSchedule");

    /// <param name="terms">The <c>nodeSelectorTerms</c> of a pod or a volume; none for all nodes.</param>
    public static bool Allow(IList<JsonNode?> terms, JsonObject node) =>
        terms.Count == 0
        || terms.Any(term =>
            term.ListAt("matchExpressions").All(match => Matches(match, node.Label(match.TextAt("key")!)))
            && term.ListAt("matchFields").All(match => Matches(match, node.TextAt("metadata", "name")))
        );

    /// <summary>Whether the <c>allowedTopologies</c> of a storage class include the node.</summary>
    public static bool Provides(JsonObject? storageClass, JsonObject node) =>
        storageClass.ListAt("allowedTopologies") is not [_, ..] terms
        || terms.Any(term =>
            term.ListAt("matchLabelExpressions").All(match => Matches(match, node.Label(match.TextAt("key")!)))
        );

    // Gt and Lt compare numbers, and select no single node in practice.
    private static bool Matches(JsonNode? match, string? value) =>
        match.TextAt("operator") switch
        {
            "In" or null => match.ListAt("values").Any(listed => listed.AsText() == value),
            "NotIn" => match.ListAt("values").All(listed => listed.AsText() != value),
            "DoesNotExist" => value is null,
            _ => value is not null,
        };

    private static bool Tolerates(JsonNode? toleration, JsonNode? taint) =>
        (toleration.TextAt("key") ?? taint.TextAt("key")) == taint.TextAt("key")
        && (toleration.TextAt("effect") ?? taint.TextAt("effect")) == taint.TextAt("effect")
        && (toleration.TextAt("operator") == "Exists" || toleration.TextAt("value") == taint.TextAt("value"));

    private static bool IsOfKubernetes(JsonNode? taint) =>
        taint.TextAt("key")?.StartsWith(OfKubernetes, StringComparison.Ordinal) == true;

    private static JsonArray? Copy(IEnumerable<JsonNode?> items) =>
        items.Select(item => item?.DeepClone()).ToArray() is [_, ..] copies ? new(copies) : null;
}
