using System.Text.Json.Nodes;
using Dr.Manifests;

namespace Dr.Service.Pages;

/// <summary>Reads what a point holds from its manifest, which needs no identity. Pure.</summary>
/// <remarks>Another release may have omitted a field or written a different type. Such a field yields no figure.</remarks>
internal static class PointFigures
{
    // Enough to distinguish two certificates, and short enough for a phone.
    private const int FingerprintDigits = 8;

    public static IReadOnlyList<PointFigure> Of(Manifest manifest) =>
        [
            .. manifest
                .Sources.SelectMany(source =>
                    Recorded(source.Key, source.Value as JsonObject ?? []).Append(Stored(manifest, source.Key))
                )
                .Where(figure => figure.Number is not null || figure.Text.Length > 0)
                .DistinctBy(figure => (figure.Source, figure.Name)),
        ];

    private static IEnumerable<PointFigure> Recorded(string source, JsonObject facts) =>
        source switch
        {
            "etcd" =>
            [
                new(source, "keys") { Number = Number(facts["keys"]), Headline = "etcd key" },
                new(source, "revision") { Number = Number(facts["revision"]) },
                new(source, "database size") { Number = Number(facts["dbSize"]), IsSize = true },
                new(source, "members") { Number = (facts["members"] as JsonArray)?.Count },
                Version(source, facts),
            ],
            "objects" =>
            [
                new(source, "objects") { Number = Number(facts["objects"]), Headline = "object" },
                .. Items(facts["types"]).Select(type => Type(source, type)).Where(type => type.Number > 0),
                Version(source, facts),
            ],
            "mysql" =>
            [
                new(source, "schemas") { Text = string.Join(", ", (facts["schemas"] as JsonArray ?? []).Select(Text)) },
                new(source, "tables") { Number = Number(facts["tables"]), Headline = "table" },
                new(source, "rows") { Number = Number(facts["rows"]), Headline = "row" },
                Version(source, facts),
            ],
            "volumes" =>
            [
                new(source, "volumes") { Number = Number(facts["volumes"]), Headline = "volume" },
                new(source, "not protected") { Number = Number(facts["notProtected"]) },
                new(source, "files") { Number = Number(facts["files"]) },
                .. Items(facts["snapshots"])
                    .Select(snapshot => new PointFigure(source, Text(snapshot["name"]))
                    {
                        Number = Number(snapshot["bytes"]),
                        IsSize = true,
                        IsItem = true,
                    }),
            ],
            _ => KeyFiles(source, [.. Items(facts["bundles"]), .. new[] { facts["keyMaterial"] }.OfType<JsonObject>()]),
        };

    private static IEnumerable<PointFigure> KeyFiles(string source, IReadOnlyList<JsonObject> bundles)
    {
        var files = bundles
            .SelectMany(bundle => Items(bundle["files"]).Select(file => KeyFile(source, Text(bundle["name"]), file)))
            .ToList();
        var headline = source == "keys" ? "key file" : $"{source} file";
        return bundles.Count == 0 ? [] : [new(source, "files") { Number = files.Count, Headline = headline }, .. files];
    }

    // A renewed certificate keeps its key, so its own fingerprint is preferred.
    private static PointFigure KeyFile(string source, string bundle, JsonObject file)
    {
        var figure = new PointFigure(source, $"{bundle}: {Text(file["path"])}") { IsItem = true };
        var digest = Text(Items(file["certificates"]).FirstOrDefault()?["fingerprint"] ?? file["publicKey"]);
        return digest.Split(':') is [_, { Length: > FingerprintDigits } hex]
            ? figure with
            {
                Text = hex[..FingerprintDigits],
            }
            : figure with
            {
                Number = Number(file["size"]),
                IsSize = true,
            };
    }

    private static PointFigure Type(string source, JsonObject type) =>
        new(source, Text(type["type"])) { Number = Number(type["exported"]), IsItem = true };

    private static PointFigure Version(string source, JsonObject facts) =>
        new(source, "server version") { Text = Text(facts["serverVersion"]) };

    private static PointFigure Stored(Manifest manifest, string source) =>
        new(source, "stored size")
        {
            Number = manifest
                .Artifacts.Where(artifact => artifact.Name.Source == source)
                .Sum(artifact => artifact.StoredSize),
            IsSize = true,
        };

    private static IEnumerable<JsonObject> Items(JsonNode? node) => (node as JsonArray ?? []).OfType<JsonObject>();

    private static long? Number(JsonNode? node) =>
        node is JsonValue value && value.TryGetValue<long>(out var number) && number >= 0 ? number : null;

    private static string Text(JsonNode? node) => node is JsonValue value ? value.ToString() : "";
}
