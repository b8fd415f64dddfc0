using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Trees;

namespace Dr.Sources.Kubernetes.Comparison;

/// <summary>
/// <c>v1</c> accepts only structural schemas, in which every node has a type. This adds the types that a <c>v1beta1</c> schema implies.
/// Anything that a structural schema cannot express is reported and left unchanged, so that the server reports it too.
/// </summary>
internal sealed class StructuralSchema
{
    private static readonly string[] s_junctors = ["allOf", "anyOf", "oneOf"];
    private readonly List<string> _words = [];

    /// <summary>Modifies the schema in place. Returns what cannot be expressed, with pointers.</summary>
    public IReadOnlyList<string> Repair(JsonObject schema, string pointer)
    {
        Place(schema, pointer, isRoot: true);
        return _words;
    }

    private void Place(JsonObject schema, string pointer, bool isRoot = false)
    {
        Type(schema, isRoot);
        foreach (var junctor in s_junctors)
        {
            var branches = schema.ListAt(junctor);
            for (var i = 0; i < branches.Count; i++)
            {
                Branch(branches[i], schema, $"{pointer}/{junctor}/{i}");
            }
        }

        Branch(schema.At("not"), schema, $"{pointer}/not");
        if (schema.ContainsKey("properties") && schema.ContainsKey("additionalProperties"))
        {
            _words.Add($"{pointer}/additionalProperties: v1 does not allow it together with properties");
        }

        if (schema.IsTrueAt("uniqueItems"))
        {
            _words.Add($"{pointer}/uniqueItems: v1 does not allow it");
        }

        foreach (var (name, property) in schema.ObjectAt("properties") ?? [])
        {
            Below(property, $"{pointer}/properties/{FieldPath.Escape(name)}");
        }

        Below(schema.At("additionalProperties"), $"{pointer}/additionalProperties");
        Below(schema.At("items"), $"{pointer}/items");
    }

    private void Below(JsonNode? schema, string pointer)
    {
        if (schema is JsonObject place)
        {
            Place(place, pointer);
        }
    }

    private static void Type(JsonObject schema, bool isRoot)
    {
        if (
            schema.ContainsKey("type")
            || schema.IsTrueAt("x-kubernetes-int-or-string")
            || (schema.IsTrueAt("x-kubernetes-preserve-unknown-fields") && !isRoot)
        )
        {
            return;
        }

        if (isRoot || schema.ContainsKey("properties") || schema.ContainsKey("additionalProperties"))
        {
            schema["type"] = "object";
        }
        else if (schema.ContainsKey("items"))
        {
            schema["type"] = "array";
        }
        else if (IsIntOrString(schema))
        {
            // v1 accepts this anyOf in one order only, and the extension means the same without it.
            schema.Remove("anyOf");
            schema["x-kubernetes-int-or-string"] = true;
        }
        else
        {
            schema["x-kubernetes-preserve-unknown-fields"] = true;
        }
    }

    private static bool IsIntOrString(JsonObject schema) =>
        schema.ListAt("anyOf").All(branch => branch is JsonObject { Count: 1 })
        && schema.ListAt("anyOf").Select(branch => branch.TextAt("type")).ToHashSet().SetEquals(["integer", "string"]);

    // Inside a logical junctor, v1 allows value constraints but no type, except with x-kubernetes-int-or-string.
    private void Branch(JsonNode? branch, JsonObject parent, string pointer)
    {
        if (
            branch is JsonObject members
            && members.ContainsKey("type")
            && !parent.IsTrueAt("x-kubernetes-int-or-string")
        )
        {
            _words.Add($"{pointer}/type: v1 does not allow a type inside allOf, anyOf, oneOf or not");
        }
    }
}
