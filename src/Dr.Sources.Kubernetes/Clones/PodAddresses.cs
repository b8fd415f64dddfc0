using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Model;

namespace Dr.Sources.Kubernetes.Clones;

/// <summary>Removes the original's pods from the endpoints of a clone. The program that wrote them adds the clone's pods. Pure.</summary>
internal static class PodAddresses
{
    /// <param name="content">Is modified.</param>
    public static void Remove(ObjectName captured, JsonObject content)
    {
        if (captured.Type.Name == "endpointslices.discovery.k8s.io")
        {
            RemoveFrom(content, "endpoints", IsOfOriginal);
        }
        else if (captured.Type == ApiTypes.Endpoints)
        {
            foreach (var subset in content.ListAt("subsets").OfType<JsonObject>())
            {
                RemoveFrom(subset, "addresses", IsOfOriginal);
                RemoveFrom(subset, "notReadyAddresses", IsOfOriginal);
            }

            RemoveFrom(
                content,
                "subsets",
                subset => (subset.At("addresses") ?? subset.At("notReadyAddresses")) is null
            );
        }

        // Patroni does not always name the pod of its leader.
        bool IsOfOriginal(JsonNode? address) =>
            PatroniRecords.Include(captured, content)
            || (
                address.TextAt("targetRef", "kind") == "Pod"
                && (address.TextAt("targetRef", "namespace") ?? captured.Namespace) == captured.Namespace
            );
    }

    private static void RemoveFrom(JsonObject parent, string member, Func<JsonNode?, bool> isUnwanted)
    {
        if (parent[member] is JsonArray items && items.RemoveAll(isUnwanted) > 0 && items.Count == 0)
        {
            parent.Remove(member);
        }
    }
}
