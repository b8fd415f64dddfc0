using System.Globalization;
using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Finds existing quotas in the target that would reject restored objects. Restored quotas are written after what they limit.</summary>
internal sealed class QuotaCheck(ApiClient client)
{
    public async Task<IReadOnlyList<Finding>> RunAsync(StagedObjects staged, CancellationToken cancellationToken)
    {
        var counts = staged
            .Objects.Where(item => item.Name.Namespace is not null && !item.WasThere)
            .GroupBy(item => (item.Name.Namespace!, item.Name.Type.Name))
            .ToDictionary(group => group.Key, group => group.Count());
        var evaluated = await client.ListAsync(
            ApiTypes.Quotas,
            quota => Evaluate(quota, counts).ToList(),
            cancellationToken
        );
        return [.. evaluated.SelectMany(findings => findings)];
    }

    private static IEnumerable<Finding> Evaluate(JsonObject quota, IReadOnlyDictionary<(string, string), int> counts)
    {
        var space = (string)quota["metadata"]!["namespace"]!;
        foreach (var (key, value) in quota["spec"]?["hard"] as JsonObject ?? [])
        {
            var type = key.StartsWith("count/", StringComparison.Ordinal) ? key[6..] : key;
            var wanted = counts.GetValueOrDefault((space, type));
            if (
                wanted > 0
                && Number(value) is { } hard
                && wanted > hard - (Number(quota["status"]?["used"]?[key]) ?? 0)
            )
            {
                yield return new Finding(
                    Severity.Warning,
                    Codes.Objects.Quota,
                    $"resourcequotas {space}/{(string?)quota["metadata"]!["name"]}",
                    $"allows {hard} {type} in {space}, and {wanted} more are to be restored: the server will refuse some",
                    "raise it or remove it before the run"
                );
            }
        }
    }

    private static long? Number(JsonNode? value) =>
        long.TryParse($"{value}", NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
