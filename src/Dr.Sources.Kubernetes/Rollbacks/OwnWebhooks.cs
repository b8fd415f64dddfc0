using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Order;
using Dr.Sources.Kubernetes.Recovery;

namespace Dr.Sources.Kubernetes.Rollbacks;

/// <summary>Finds admission webhooks that the application serves itself. Once it is stopped, they would reject the writes that start it.</summary>
internal static class OwnWebhooks
{
    public static async Task CheckAsync(
        ApiClient client,
        TypeMatch types,
        ApplicationStates states,
        Obstacles obstacles,
        CancellationToken cancellationToken
    )
    {
        var written = states
            .Wanted.Values.Concat(states.Later)
            .Select(item => item.Name.Type)
            .Where(type => RestoreStages.Of(type) <= RestoreStage.Workloads)
            .Append(ApiTypes.Pods)
            .Distinct()
            .ToList();
        var spaces = states.Listed.Where(item => item.Name.Type == ApiTypes.Namespaces).ToList();
        foreach (
            var type in types.Stored.Where(type =>
                type.IsKubernetes && type.Kind.EndsWith("WebhookConfiguration", StringComparison.Ordinal)
            )
        )
        {
            var blocking =
                from configuration in await client.ListAsync(type, content => content, cancellationToken)
                from webhook in configuration.ListAt("webhooks")
                let service = webhook.At("clientConfig", "service")
                where states.Live.ContainsKey($"services {service.TextAt("namespace")}/{service.TextAt("name")}")
                where
                    webhook.TextAt("failurePolicy") != "Ignore"
                    && webhook.ListAt("rules").Any(rule => written.Exists(other => Covers(rule, other)))
                where spaces.Exists(space => Matches(webhook.At("namespaceSelector"), space.Content))
                where states.Live.Values.Any(item => Matches(webhook.At("objectSelector"), item.Content))
                select ObjectName.Of(type, configuration);
            foreach (var name in blocking)
            {
                obstacles.Add(
                    $"it serves {name}, which would reject writes while it is stopped",
                    "set the failurePolicy of that webhook to Ignore until the rollback has ended"
                );
            }
        }
    }

    private static bool Covers(JsonNode? rule, ResourceType type) =>
        rule.ListAt("apiGroups").Any(group => group.AsText() == "*" || group.AsText() == type.Group)
        && rule.ListAt("resources").Any(plural => plural.AsText() is "*" or "*/*" || plural.AsText() == type.Plural);

    private static bool Matches(JsonNode? selector, JsonObject content) =>
        (selector.ObjectAt("matchLabels") ?? []).All(label => content.Label(label.Key) == label.Value.AsText())
        && selector.ListAt("matchExpressions").All(term => Holds(term, content.Label(term.TextAt("key")!)));

    private static bool Holds(JsonNode? term, string? value) =>
        term.TextAt("operator") switch
        {
            "In" => term.ListAt("values").Any(other => other.AsText() == value),
            "NotIn" => term.ListAt("values").All(other => other.AsText() != value),
            "Exists" => value is not null,
            _ => value is null,
        };
}
