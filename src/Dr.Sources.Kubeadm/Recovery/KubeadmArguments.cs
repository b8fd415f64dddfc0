using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Json;
using Dr.LiveCluster.Nodes;

namespace Dr.Sources.Kubeadm.Recovery;

/// <summary>Writes flags for kubeadm's configuration: as a map up to v1beta3, and as a list from v1beta4 on.</summary>
internal static class KubeadmArguments
{
    public static JsonNode Of(string apiVersion, IReadOnlyList<Flag> flags) =>
        apiVersion.EndsWith("/v1beta3", StringComparison.Ordinal)
        || apiVersion.EndsWith("/v1beta2", StringComparison.Ordinal)
            ? new JsonObject(
                flags
                    .GroupBy(flag => flag.Name)
                    .Select(same => KeyValuePair.Create(same.Key, (JsonNode?)same.Last().Value))
            )
            : JsonSerializer.SerializeToNode(flags, DrJson.Line)!;
}
