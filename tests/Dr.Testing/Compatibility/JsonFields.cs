using System.Text.Json.Nodes;

namespace Dr.Testing.Compatibility;

/// <summary>Flattens JSON into lines that can be compared as sets, so that added fields are not a difference.</summary>
public static class JsonFields
{
    /// <summary>Every value of a document with its path: <c>.points[0].state = "proven"</c>.</summary>
    public static IEnumerable<string> Values(JsonNode? node, string path = "") =>
        node switch
        {
            JsonObject fields => fields.SelectMany(field => Values(field.Value, $"{path}.{field.Key}")),
            JsonArray items => items.SelectMany((item, index) => Values(item, $"{path}[{index}]")),
            _ => [$"{path} = {node?.ToJsonString()}"],
        };

    /// <summary>Every field that a JSON schema describes, with its type or its enum values: <c>.points[].state = proven</c>.</summary>
    /// <param name="schema">The schema, inside the document that its references point into.</param>
    /// <param name="path">The prefix of each line.</param>
    public static IEnumerable<string> OfSchema(JsonNode? schema, string path)
    {
        if (schema is not JsonObject)
        {
            return [];
        }

        if ((string?)schema["$ref"] is { } reference)
        {
            return OfSchema(reference.Split('/').Skip(1).Aggregate(schema.Root, (node, name) => node[name]!), path);
        }

        return
        [
            .. Words(schema["type"]).Except(["null", "object", "array"]).Select(type => $"{path}: {type}"),
            .. Words(schema["enum"]).Select(value => $"{path} = {value}"),
            .. Children(schema, path).SelectMany(child => OfSchema(child.Schema, child.Path).Append(child.Path)),
        ];
    }

    private static IEnumerable<(JsonNode? Schema, string Path)> Children(JsonNode schema, string path) =>
        [
            .. (schema["properties"]?.AsObject() ?? []).Select(field => (field.Value, $"{path}.{field.Key}")),
            .. ((schema["oneOf"] ?? schema["anyOf"])?.AsArray() ?? []).Select(choice => (choice, path)),
            .. schema["items"] is { } items ? new[] { (items, $"{path}[]") } : [],
            .. schema["additionalProperties"] is JsonObject values ? new[] { (values, $"{path}.*") } : [],
        ];

    private static IEnumerable<string> Words(JsonNode? node) =>
        node switch
        {
            null => [],
            JsonArray words => words.OfType<JsonNode>().Select(word => $"{word}"),
            _ => [$"{node}"],
        };
}
