using System.Text;
using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.KubernetesApi.Yaml;

namespace Dr.Sources.Kubernetes.Capture;

/// <summary>
/// The least-privilege account for an export: a ServiceAccount with its namespace, a ClusterRole that lists each served and exported
/// type, and their binding. No Secrets, wildcards, subresources or write verbs.
/// </summary>
public static class ExportRole
{
    public const string Namespace = "dr-system";

    /// <summary>The name of the ServiceAccount, the ClusterRole and the binding.</summary>
    public const string Name = "dr-export";

    private const string RbacVersion = "rbac.authorization.k8s.io/v1";
    private const string RbacGroup = "rbac.authorization.k8s.io";
    private const string ClusterRole = "ClusterRole";
    private const string ServiceAccount = "ServiceAccount";

    /// <summary>YAML documents for <c>kubectl apply -f -</c>.</summary>
    /// <exception cref="ClusterException">The server cannot be queried.</exception>
    /// <param name="others">Types that other sources list with the same account.</param>
    public static async Task<string> PrintAsync(
        ClusterConnectionOptions connection,
        IEnumerable<ResourceType> others,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        using var client = await ApiClient.ConnectAsync(connection, clock, cancellationToken);
        var plan = await TypePlan.DiscoverAsync(client, cancellationToken);
        var down = plan.Down.Select(api =>
            $"# {api} is down, so its types are not in this role. Print the role again when it is back.\n"
        );
        return string.Concat(down) + Print(plan.Types.UnionBy(others, type => type.Name));
    }

    internal static string Print(IEnumerable<ResourceType> types)
    {
        var text = new StringBuilder();
        using var writer = new StringWriter(text);
        foreach (var document in Documents(types))
        {
            writer.Write("---\n");
            ObjectYaml.Write(document, writer);
        }

        return text.ToString();
    }

    public static IEnumerable<JsonObject> Documents(IEnumerable<ResourceType> types)
    {
        yield return Document("v1", "Namespace", new JsonObject { ["name"] = Namespace });
        yield return Document("v1", ServiceAccount, new JsonObject { ["name"] = Name, ["namespace"] = Namespace });
        var role = Document(RbacVersion, ClusterRole, new JsonObject { ["name"] = Name });
        role["rules"] = Rules(types);
        yield return role;
        var binding = Document(RbacVersion, "ClusterRoleBinding", new JsonObject { ["name"] = Name });
        binding["roleRef"] = new JsonObject
        {
            ["apiGroup"] = RbacGroup,
            ["kind"] = ClusterRole,
            ["name"] = Name,
        };
        binding["subjects"] = new JsonArray(
            new JsonObject
            {
                ["kind"] = ServiceAccount,
                ["name"] = Name,
                ["namespace"] = Namespace,
            }
        );
        yield return binding;
    }

    public static JsonArray Rules(IEnumerable<ResourceType> types) =>
        new([
            .. types
                .GroupBy(type => type.Group)
                .OrderBy(group => group.Key, StringComparer.Ordinal)
                .Select(group => Rule(group.Key, group.Select(type => type.Plural))),
        ]);

    private static JsonObject Document(string version, string kind, JsonObject metadata) =>
        new()
        {
            ["apiVersion"] = version,
            ["kind"] = kind,
            ["metadata"] = metadata,
        };

    private static JsonObject Rule(string group, IEnumerable<string> plurals) =>
        new()
        {
            ["apiGroups"] = new JsonArray(group),
            ["resources"] = new JsonArray([
                .. plurals.Order(StringComparer.Ordinal).Select(plural => JsonValue.Create(plural)),
            ]),
            ["verbs"] = new JsonArray("get", "list"),
        };
}
