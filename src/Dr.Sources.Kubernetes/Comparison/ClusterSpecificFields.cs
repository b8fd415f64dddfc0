using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.Sources.Kubernetes.Comparison;

/// <summary>
/// Fields that a capture strips because they are valid in one cluster only: the status, and the binding of a volume to its claim.
/// An existing object in the target must keep them when the captured object replaces it. Pure.
/// </summary>
public static class ClusterSpecificFields
{
    private static readonly string[] s_binding = ["pv.kubernetes.io/", "dr-restore/"];
    private static readonly string[] s_claim = ["uid", "resourceVersion"];

    /// <param name="running">The object in the target.</param>
    /// <param name="captured">Receives the fields that it lacks.</param>
    public static void CarryOver(JsonObject running, JsonObject captured)
    {
        Copy(running, captured, ["status"]);
        if (running.ObjectAt("spec") is { } specification && captured.ObjectAt("spec") is { } other)
        {
            Copy(specification, other, ["volumeName"]);
        }

        if (
            running.ObjectAt("spec", "claimRef") is { } bound
            && captured.ObjectAt("spec", "claimRef") is { } wanted
            && (bound.TextAt("namespace"), bound.TextAt("name")) == (wanted.TextAt("namespace"), wanted.TextAt("name"))
        )
        {
            Copy(bound, wanted, s_claim);
        }

        if (running.ObjectAt("metadata", "annotations") is { } annotations)
        {
            var binding = annotations
                .Select(entry => entry.Key)
                .Where(key => s_binding.Any(prefix => key.StartsWith(prefix, StringComparison.Ordinal)))
                .ToList();
            if (binding.Count > 0)
            {
                var metadata = captured.ObjectAt("metadata")!;
                Copy(annotations, (metadata["annotations"] ??= new JsonObject()).AsObject(), binding);
            }
        }
    }

    private static void Copy(JsonObject from, JsonObject to, IEnumerable<string> members)
    {
        foreach (var member in members.Where(member => !to.ContainsKey(member) && from.ContainsKey(member)))
        {
            to[member] = from[member]?.DeepClone();
        }
    }
}
