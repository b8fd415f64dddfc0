using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.Sources.Kubernetes.Comparison;

/// <summary>Converts a custom resource definition from <c>apiextensions.k8s.io/v1beta1</c> to <c>v1</c>.</summary>
internal static class DefinitionVersions
{
    // v1beta1 sets these either once for all versions or per version.
    private static readonly string[] s_ofVersions = ["schema", "subresources", "additionalPrinterColumns"];

    public static IReadOnlyList<string> ToV1(JsonObject content)
    {
        if (content.ObjectAt("spec") is not { } spec)
        {
            return [];
        }

        spec.Remove("version", out var only);
        if (spec.ListAt("versions").Count == 0 && only is not null)
        {
            spec["versions"] = new JsonArray(
                new JsonObject
                {
                    ["name"] = only,
                    ["served"] = true,
                    ["storage"] = true,
                }
            );
        }

        if (spec.Remove("validation", out var validation) && validation is not null)
        {
            spec["schema"] = validation;
        }

        Spread(spec);
        Conversion(spec);
        // The default is true in v1beta1 and false in v1.
        spec["preserveUnknownFields"] ??= true;
        if (spec["preserveUnknownFields"]!.GetValueKind() == JsonValueKind.False)
        {
            spec.Remove("preserveUnknownFields");
        }

        return [.. Schemas(spec)];
    }

    private static void Spread(JsonObject spec)
    {
        var versions = spec.ListAt("versions").OfType<JsonObject>().ToList();
        foreach (var member in s_ofVersions)
        {
            spec.Remove(member, out var shared);
            foreach (var version in versions.Where(version => shared is not null && version[member] is null))
            {
                version[member] = shared!.DeepClone();
            }
        }

        foreach (
            var column in versions
                .SelectMany(version => version.ListAt("additionalPrinterColumns"))
                .OfType<JsonObject>()
        )
        {
            if (column.Remove("JSONPath", out var path))
            {
                column["jsonPath"] = path;
            }
        }
    }

    private static void Conversion(JsonObject spec)
    {
        if (spec.ObjectAt("conversion") is not { } conversion)
        {
            return;
        }

        conversion.Remove("webhookClientConfig", out var client);
        conversion.Remove("conversionReviewVersions", out var reviews);
        if (conversion.TextAt("strategy") == "Webhook")
        {
            conversion["webhook"] = new JsonObject
            {
                ["clientConfig"] = client,
                ["conversionReviewVersions"] = reviews ?? new JsonArray("v1beta1"),
            };
        }
    }

    private static IEnumerable<string> Schemas(JsonObject spec)
    {
        var versions = spec.ListAt("versions");
        for (var i = 0; i < versions.Count; i++)
        {
            if (versions[i].ObjectAt("schema", "openAPIV3Schema") is { } schema)
            {
                foreach (
                    var words in new StructuralSchema().Repair(schema, $"/spec/versions/{i}/schema/openAPIV3Schema")
                )
                {
                    yield return words;
                }
            }
        }
    }
}
