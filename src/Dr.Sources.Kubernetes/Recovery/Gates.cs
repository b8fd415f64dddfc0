using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Order;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Checks whether the services behind admission webhooks and aggregated APIs are ready. They can block every later request.</summary>
internal sealed class Gates(ApiClient client, ObjectsInventory inventory)
{
    public static bool Are(ResourceType type) => RestoreStages.Of(type) == RestoreStage.Gates;

    /// <summary>Null if the object can be written. Otherwise the finding, and whether the object is parked.</summary>
    public async Task<(Finding Finding, bool IsParked)?> InspectAsync(
        ObjectName name,
        JsonObject content,
        CancellationToken cancellationToken
    )
    {
        foreach (var (service, mayFail) in Services(content))
        {
            if (await WhyNotReadyAsync(service, cancellationToken) is not { } why)
            {
                continue;
            }

            var parked = inventory.Webhooks == GateMode.Park && !mayFail;
            var finding = new Finding(
                parked ? Severity.Warning : Severity.Notice,
                parked ? Codes.Objects.Parked : Codes.Objects.GateNotReady,
                $"{name}",
                $"{(parked ? "was not written" : "was written")}: {why}",
                parked
                    ? inventory.Hint(
                        $"once it is ready: `dr-restore run` again with --only objects --select {name.Type.Kind}/{name.Name}",
                        $"once it is ready, run `dr-restore restore {name.Type.Kind}/{name.Name}`"
                    )
                    : "start its service, or delete it while it blocks requests"
            );
            return (finding, parked);
        }

        return null;
    }

    private static IEnumerable<(ObjectName Service, bool MayFail)> Services(JsonObject content)
    {
        foreach (var webhook in (content["webhooks"] as JsonArray ?? []).OfType<JsonObject>())
        {
            if (Of(webhook["clientConfig"]?["service"]) is { } service)
            {
                yield return (service, (string?)webhook["failurePolicy"] == "Ignore");
            }
        }

        if (Of(content["spec"]?["service"]) is { } behind)
        {
            yield return (behind, false);
        }
    }

    private static ObjectName? Of(JsonNode? service) =>
        (string?)service?["name"] is { } name
            ? new ObjectName(ApiTypes.Endpoints, (string?)service["namespace"], name)
            : null;

    private async Task<string?> WhyNotReadyAsync(ObjectName endpoints, CancellationToken cancellationToken)
    {
        var service = await client.FindAsync(endpoints with { Type = ApiTypes.Services }, cancellationToken);
        if (service is null)
        {
            return $"its service {endpoints.Namespace}/{endpoints.Name} does not exist";
        }

        // An ExternalName service has no endpoints to check.
        if ((string?)service["spec"]?["type"] == "ExternalName")
        {
            return null;
        }

        var found = await client.FindAsync(endpoints, cancellationToken);
        var isReady = (found?["subsets"] as JsonArray ?? []).Any(subset =>
            subset?["addresses"] is JsonArray { Count: > 0 }
        );
        return isReady ? null : $"its service {endpoints.Namespace}/{endpoints.Name} has no ready endpoints";
    }
}
