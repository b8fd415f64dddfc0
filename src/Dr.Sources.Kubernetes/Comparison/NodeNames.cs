using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Trees;

namespace Dr.Sources.Kubernetes.Comparison;

/// <summary>Finds and changes the names of the nodes to which a PersistentVolume or a pod is tied. Pure.</summary>
internal static class NodeNames
{
    public const string HostnameLabel = "kubernetes.io/hostname";

    public static IEnumerable<string> In(JsonObject content) => PlacesIn(content).Select(place => place.AsText()!);

    /// <param name="content">Is modified.</param>
    public static void Apply(JsonObject content, IReadOnlyDictionary<string, string>? names)
    {
        foreach (var place in PlacesIn(content).ToList())
        {
            if (names?.GetValueOrDefault(place.AsText()!) is { } other)
            {
                place.ReplaceWith(JsonValue.Create(other));
            }
        }
    }

    private static IEnumerable<JsonNode> PlacesIn(JsonObject content)
    {
        var pods = PodSpecs.In(content).Select(pod => pod.Spec).ToList();
        var terms = pods.SelectMany(pod =>
                pod.ListAt(
                    "affinity",
                    "nodeAffinity",
                    "requiredDuringSchedulingIgnoredDuringExecution",
                    "nodeSelectorTerms"
                )
            )
            .Concat(content.ListAt("spec", "nodeAffinity", "required", "nodeSelectorTerms"));
        var values =
            from term in terms
            from match in term.ListAt("matchExpressions").Concat(term.ListAt("matchFields"))
            where match.TextAt("key") is HostnameLabel or "metadata.name" && match.TextAt("operator") == "In"
            from value in match.ListAt("values")
            select value;
        return pods.SelectMany(pod => new[] { pod.At("nodeName"), pod.At("nodeSelector", HostnameLabel) })
            .Concat(values)
            .OfType<JsonNode>()
            .Where(place => place.AsText() is [_, ..]);
    }
}
