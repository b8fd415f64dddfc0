using Dr.Service.Work;

namespace Dr.Service.Telemetry;

/// <summary>The labels of metrics and spans.</summary>
internal static class Tags
{
    public static KeyValuePair<string, object?>[] Of(ClusterName cluster) => [new("cluster", cluster.ToString())];

    public static KeyValuePair<string, object?>[] Of(ClusterName cluster, JobKind kind) =>
        [.. Of(cluster), new("kind", kind.Word())];
}
