using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>The target's schemas for the custom types of a run. A server fills in the defaults that they define.</summary>
internal sealed class DefinitionSchemas
{
    private readonly Dictionary<ResourceType, JsonNode> _schemas = [];

    /// <summary>Null for built-in types, aggregated APIs and types without a schema.</summary>
    public JsonNode? Of(ResourceType type) => _schemas.GetValueOrDefault(type);

    public static async Task<DefinitionSchemas> ReadAsync(
        ApiClient client,
        TypeMatch types,
        IReadOnlyList<StagedObject> objects,
        CancellationToken cancellationToken
    )
    {
        var schemas = new DefinitionSchemas();
        if (types.For("apiextensions.k8s.io", "CustomResourceDefinition") is not { } definitions)
        {
            return schemas;
        }

        var custom = objects.Select(item => item.Name.Type).Where(type => !type.IsKubernetes).Distinct();
        foreach (var type in custom.Select(types.For).OfType<ResourceType>().Distinct())
        {
            var name = new ObjectName(definitions, null, type.Name);
            if (
                await client.FindAsync(name, cancellationToken) is { } found
                && SchemaIn(found, type.Version) is { } schema
            )
            {
                schemas._schemas[type] = schema;
            }
        }

        return schemas;
    }

    // why: v1beta1 may have one schema for all versions
    private static JsonNode? SchemaIn(JsonObject definition, string version) =>
        (
            (definition["spec"]?["versions"] as JsonArray ?? [])
                .FirstOrDefault(served => (string?)served?["name"] == version)
                ?["schema"]
            ?? definition["spec"]?["validation"]
        )?["openAPIV3Schema"];
}
