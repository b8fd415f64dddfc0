using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.LiveCluster.Workloads;

/// <summary>Finds why a controller cannot create its pods, for example because of a webhook or a quota. Only an Event says so for every kind.</summary>
public static class BlockedWorkloads
{
    /// <param name="space">Null for all namespaces.</param>
    /// <returns>The newest reason since that time, by <see cref="Workload.Name"/>.</returns>
    public static async Task<IReadOnlyDictionary<string, string>> ReadAsync(
        ApiClient api,
        string? space,
        DateTimeOffset since,
        CancellationToken cancellationToken
    )
    {
        var events = await api.GetJsonAsync(
            "list events",
            ApiPath.With(ApiPath.Of(ApiTypes.Events, space), ("fieldSelector", "reason=FailedCreate")),
            cancellationToken
        );
        return events
            .ListAt("items")
            .Select(item =>
                (
                    Owner: OwnerOf(item.At("involvedObject")),
                    Time: item.TimeAt("lastTimestamp"),
                    Text: ObjectMessages.Filter(item.TextAt("message") ?? "")
                )
            )
            .Where(item => item.Time >= since)
            .OrderByDescending(item => item.Time)
            .DistinctBy(item => item.Owner)
            .ToDictionary(item => item.Owner, item => item.Text);
    }

    private static string OwnerOf(JsonNode? involved)
    {
        var kind = involved.TextAt("kind");
        var space = involved.TextAt("namespace");
        var name = involved.TextAt("name") ?? "";
        return kind == "ReplicaSet" && name.LastIndexOf('-') is > 0 and var hash
            ? $"Deployment/{space}/{name[..hash]}"
            : $"{kind}/{space}/{name}";
    }
}
