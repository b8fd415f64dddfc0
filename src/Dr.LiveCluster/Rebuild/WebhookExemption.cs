using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.LiveCluster.Rebuild;

/// <summary>
/// Lets a cluster start although its admission webhooks are down. A match condition exempts Dr, the nodes, the control plane and the
/// namespaces that the webhooks depend on. Pods and other new objects in the remaining namespaces still need the webhooks.
/// </summary>
/// <remarks>The condition has a fixed name, so the cluster itself records what is left to undo.</remarks>
public sealed class WebhookExemption(ApiClient api)
{
    private const string ConditionName = "dr-restore";
    private const string Conditions = "matchConditions";
    private const int MaxAttempts = 5;

    private static readonly ResourceType[] s_types = [ApiTypes.MutatingWebhooks, ApiTypes.ValidatingWebhooks];

    private static readonly string[] s_users =
    [
        "dr",
        "kubernetes-admin",
        "system:apiserver",
        "system:kube-controller-manager",
        "system:kube-scheduler",
    ];

    /// <summary>Older API servers drop match conditions.</summary>
    public bool IsSupported => api.Capabilities.Version >= new Version(1, 28);

    /// <summary>The webhooks that fail a request while they are down.</summary>
    public async Task<IReadOnlyList<Webhook>> ListAsync(CancellationToken cancellationToken) =>
        [
            .. from configuration in await ListConfigurationsAsync(cancellationToken)
            from hook in configuration.Content.ListAt("webhooks")
            where Blocks(hook)
            let service = hook.At("clientConfig", "service")
            select new Webhook(
                configuration.Name.Name,
                hook.TextAt("name")!,
                service.TextAt("namespace"),
                service.TextAt("name")
            ),
        ];

    /// <returns>The exempt namespaces: kube-system, those that serve a webhook, and those with a DaemonSet on the host network.</returns>
    public async Task<IReadOnlyList<string>> BeginAsync(
        IReadOnlyList<Webhook> webhooks,
        string bootstrapGroup,
        CancellationToken cancellationToken
    )
    {
        var agents = await api.ListAsync(
            ApiTypes.DaemonSets,
            set => set.IsTrueAt("spec", "template", "spec", "hostNetwork") ? set.TextAt("metadata", "namespace") : null,
            cancellationToken
        );
        List<string> spaces =
        [
            .. agents
                .Concat(webhooks.Select(hook => hook.Namespace))
                .OfType<string>()
                .Append(ApiCalls.KubeSystem)
                .Distinct()
                .Order(StringComparer.Ordinal),
        ];
        await SetAsync(Expression(spaces, bootstrapGroup), cancellationToken);
        return spaces;
    }

    public Task EndAsync(CancellationToken cancellationToken) => SetAsync(null, cancellationToken);

    /// <summary>Reports the exemptions of a restore that has not ended.</summary>
    public async Task<IReadOnlyList<Finding>> FindLeftAsync(CancellationToken cancellationToken) =>
        [
            .. from configuration in await ListConfigurationsAsync(cancellationToken)
            where configuration.Content.ListAt("webhooks").SelectMany(hook => hook.ListAt(Conditions)).Any(IsExemption)
            let name = configuration.Name
            select new Finding(
                Severity.Warning,
                Codes.Kubeadm.WebhookSuspended,
                name.Name,
                $"a restore that has not ended left an exemption in {name.Name}: some requests bypass its webhooks",
                $"resume the restore, or remove the match condition {ConditionName} with `kubectl edit {name.Type.Plural} {name.Name}`"
            ),
        ];

    private static bool IsExemption(JsonNode? condition) => condition.TextAt("name") == ConditionName;

    // The webhook is called if this is true.
    private static string Expression(IReadOnlyList<string> spaces, string bootstrapGroup)
    {
        string[] groups =
        [
            "system:nodes",
            bootstrapGroup,
            .. spaces.Select(space => $"system:serviceaccounts:{space}"),
        ];
        return $"""
            !(request.userInfo.username in {List(s_users)}
              || (has(request.userInfo.groups) && request.userInfo.groups.exists(name, name in {List(groups)})))
            || (request.operation == "CREATE" && !has(request.subResource) && has(request.namespace)
              && !(request.namespace in {List(spaces)})
              && !(request.resource.resource in ["endpoints", "endpointslices", "events", "leases"]))
            """;

        static string List(IEnumerable<string> values) => JsonSerializer.Serialize(values);
    }

    private static bool Blocks(JsonNode? hook) => hook.TextAt("failurePolicy") != "Ignore";

    /// <param name="expression">Null removes the condition.</param>
    private async Task SetAsync(string? expression, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                foreach (var (name, content) in await ListConfigurationsAsync(cancellationToken))
                {
                    JsonArray hooks =
                    [
                        .. content.ListAt("webhooks").Select(hook => With(hook!, Blocks(hook) ? expression : null)),
                    ];
                    if (hooks.Count > 0 && !JsonNode.DeepEquals(hooks, content["webhooks"]))
                    {
                        var version = content.TextAt("metadata", "resourceVersion");
                        await api.PatchAsync(
                            name,
                            new { Metadata = new { ResourceVersion = version }, Webhooks = hooks },
                            cancellationToken
                        );
                    }
                }

                return;
            }
            catch (ClusterException exception)
                when (exception.Kind is ClusterErrorKind.Conflict or ClusterErrorKind.NotFound && attempt < MaxAttempts)
            {
                // The operator of a webhook has changed its configuration meanwhile.
            }
        }
    }

    private static JsonObject With(JsonNode hook, string? expression)
    {
        var changed = hook.DeepClone().AsObject();
        JsonArray conditions =
        [
            .. hook.ListAt(Conditions)
                .Where(condition => !IsExemption(condition))
                .Select(condition => condition!.DeepClone()),
        ];
        if (expression is not null)
        {
            conditions.Add(new JsonObject { ["name"] = ConditionName, ["expression"] = expression });
        }

        changed.Remove(Conditions);
        if (conditions.Count > 0)
        {
            changed[Conditions] = conditions;
        }

        return changed;
    }

    private async Task<IEnumerable<(ObjectName Name, JsonObject Content)>> ListConfigurationsAsync(
        CancellationToken cancellationToken
    )
    {
        var lists = await Task.WhenAll(
            s_types.Select(type =>
                api.ListAsync(type, content => (ObjectName.Of(type, content), content), cancellationToken)
            )
        );
        return lists.SelectMany(list => list);
    }
}

/// <param name="Namespace">Of its Service; null if it has a URL instead. The same for <paramref name="Service"/>.</param>
public sealed record Webhook(string Configuration, string Name, string? Namespace, string? Service);
