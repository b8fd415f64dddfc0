using System.Text.Json.Nodes;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>What an export removes from the test dataset, by <c>docs/reference/object-rules.md</c>. Uses no product code.</summary>
internal static class ExpectedExport
{
    // A path is separated by spaces, because annotation names contain dots and slashes.
    private static readonly (string Kind, string Path)[] s_removed =
    [
        ("*", "status"),
        ("*", "metadata uid"),
        ("*", "metadata resourceVersion"),
        ("*", "metadata generation"),
        ("*", "metadata creationTimestamp"),
        ("*", "metadata ownerReferences"),
        ("*", "metadata annotations deployment.kubernetes.io/revision"),
        ("*", "metadata annotations deprecated.daemonset.template.generation"),
        ("*", "metadata annotations pv.kubernetes.io/bind-completed"),
        ("*", "metadata annotations pv.kubernetes.io/bound-by-controller"),
        ("PersistentVolumeClaim", "metadata annotations volume.kubernetes.io/selected-node"),
        ("PersistentVolume", "spec claimRef uid"),
        ("PersistentVolume", "spec claimRef resourceVersion"),
        ("StatefulSet", "spec volumeClaimTemplates status"),
        ("Job", "spec selector"),
        ("Job", "metadata labels controller-uid"),
        ("Job", "metadata labels batch.kubernetes.io/controller-uid"),
        ("Job", "spec template metadata labels controller-uid"),
        ("Job", "spec template metadata labels batch.kubernetes.io/controller-uid"),
        ("Pod", "spec nodeName"),
        ("Pod", "spec volumes kube-api-access-"),
        ("Pod", "spec containers volumeMounts kube-api-access-"),
        ("Pod", "spec initContainers volumeMounts kube-api-access-"),
    ];

    public static JsonObject Of(JsonObject served)
    {
        var expected = served.DeepClone().AsObject();
        var kind = (string?)expected["kind"];
        var keepsSelector = kind == "Job" && (bool?)expected["spec"]!["manualSelector"] == true;
        foreach (var (_, path) in s_removed.Where(rule => rule.Kind == "*" || (rule.Kind == kind && !keepsSelector)))
        {
            Remove(expected, path.Split(' '));
        }

        if (kind == "Pod" && expected["spec"]!["priorityClassName"] is not null)
        {
            Remove(expected, ["spec", "priority"]);
        }

        return expected;
    }

    /// <summary>A last part that ends with a hyphen is a prefix of the names of list items.</summary>
    /// <returns>Whether the removal left the node empty.</returns>
    private static bool Remove(JsonNode? node, string[] path)
    {
        switch (node)
        {
            case JsonArray items when path[0].EndsWith('-'):
                return items.RemoveAll(item => $"{item!["name"]}".StartsWith(path[0], StringComparison.Ordinal)) > 0
                    && items.Count == 0;
            case JsonArray items:
                items.ToList().ForEach(item => Remove(item, path));
                return false;
            case JsonObject fields when path.Length == 1 || Remove(fields[path[0]], path[1..]):
                return fields.Remove(path[0]) && fields.Count == 0;
            default:
                return false;
        }
    }
}
