using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.Sources.Kubernetes.Model;

/// <summary>The ConfigMaps and Endpoints in whose annotations Patroni keeps its state. Pure.</summary>
internal static class PatroniRecords
{
    private static readonly string[] s_state =
    [
        "acquireTime",
        "dr-restore/reset-by",
        "failsafe",
        "history",
        "leader",
        "optime",
        "quorum",
        "renewTime",
        "retain_slots",
        "slots",
        "sync_standby",
        "transitions",
        "ttl",
    ];

    public static bool Include(ObjectName name, JsonObject content)
    {
        return (name.Type == ApiTypes.Endpoints || name.Type == ApiTypes.ConfigMaps)
            && (Has("optime") || Has("acquireTime") || Has("initialize", "-config") || Has("leader", "-sync"));

        bool Has(string annotation, string suffix = "") =>
            content.Annotation(annotation) is not null && name.Name.EndsWith(suffix, StringComparison.Ordinal);
    }

    /// <summary>Removes what an election or the recovery of the database changes. The settings stay.</summary>
    public static void RemoveState(JsonObject content)
    {
        content.Remove("subsets");
        content.ObjectAt("metadata")!.RemoveWithin("annotations", s_state);
    }
}
