using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Dr.Architecture.Tests.Packaging;

/// <summary>
/// Derives a JSON Schema from a parser. The parser lists the known keys when it gets an unknown one, and names the expected type when it
/// gets a wrong value. A new key therefore needs no change here.
/// </summary>
/// <param name="descriptions">By path, such as <c>clusters[].name</c>.</param>
internal sealed class SchemaGenerator(IReadOnlyDictionary<string, string> descriptions)
{
    private const string Nonsense = "no-such-word-anywhere";

    // The parser reads every value as text, whatever type YAML gives it. It treats null as an absent key.
    private const string Definitions = """
        {
          "text": {"type": ["string", "number", "boolean", "null"]},
          "boolean": {"anyOf": [{"type": ["boolean", "null"]}, {"type": "string", "pattern": "^([Tt][Rr][Uu][Ee]|[Ff][Aa][Ll][Ss][Ee]|[Yy][Ee][Ss]|[Nn][Oo]|[Oo][Nn]|[Oo][Ff][Ff])$"}]},
          "integer": {"type": ["integer", "string", "null"], "pattern": "^[-+]?[0-9]+$"},
          "duration": {"type": ["string", "null"], "examples": ["30s", "5m", "1h30m", "7d"]},
          "size": {"type": ["string", "integer", "null"], "examples": ["512MiB", "8GiB"]}
        }
        """;

    private static readonly (string Error, string Definition)[] s_types =
    [
        ("is neither true nor false", "boolean"),
        ("is not a whole number", "integer"),
        ("is not a duration", "duration"),
        ("is not a size", "size"),
    ];

    public JsonObject Generate(string title, Action<string> parse)
    {
        var schema = Mapping(ParserProbe.Root(parse));
        schema.Insert(0, "$schema", "http://json-schema.org/draft-07/schema#");
        schema.Insert(1, "title", title);
        schema["type"] = "object";
        schema["patternProperties"] = new JsonObject { ["^x-"] = true };
        schema["definitions"] = JsonNode.Parse(Definitions);
        return schema;
    }

    private JsonObject Value(ParserProbe place)
    {
        List<JsonObject> forms =
        [
            .. Accepts(place, Nonsense) ? [Scalar(place)] : Array.Empty<JsonObject>(),
            .. Accepts(place, new JsonArray()) ? [List(place)] : Array.Empty<JsonObject>(),
            .. Accepts(place, new JsonObject()) ? [Mapping(place)] : Array.Empty<JsonObject>(),
        ];
        Assert.True(forms.Count is 1 or 2, $"cannot derive the type of '{place.Path}' from the parser's errors");
        return forms is [var only] ? only : new() { ["anyOf"] = new JsonArray([.. forms]) };
    }

    private static bool Accepts(ParserProbe place, JsonNode value) =>
        !Regex.IsMatch(place.Errors(value), "must be a single value|must be a list|must hold `key: value` lines");

    private static JsonObject Scalar(ParserProbe place)
    {
        var errors = place.Errors(Nonsense);
        var definition = s_types.FirstOrDefault(type => errors.Contains(type.Error)).Definition ?? "text";
        return Choices(place) is [_, ..] choices
            ? new() { ["enum"] = new JsonArray([.. choices.Select(word => (JsonNode)word), null]) }
            : new() { ["allOf"] = new JsonArray(new JsonObject { ["$ref"] = $"#/definitions/{definition}" }) };
    }

    private JsonObject List(ParserProbe place) =>
        new() { ["type"] = new JsonArray("array", "null"), ["items"] = Value(place.Item()) };

    private JsonObject Mapping(ParserProbe place)
    {
        var schema = new JsonObject { ["type"] = new JsonArray("object", "null") };
        if (Keys(place, []) is not [_, ..] keys)
        {
            // The user chooses the keys.
            schema["additionalProperties"] = Value(place.Key("NAME", []));
            return schema;
        }

        // Some keys depend on a choice beside them, as `ssh` depends on `kind: ssh`.
        List<JsonObject> variants =
        [
            [],
            .. keys.SelectMany(key => Choices(place.Key(key, [])).Select(word => new JsonObject { [key] = word })),
        ];
        schema["properties"] = new JsonObject(
            variants
                .SelectMany(variant => Keys(place, variant).Select(key => (Key: key, Place: place.Key(key, variant))))
                .DistinctBy(entry => entry.Key)
                .Select(entry => KeyValuePair.Create(entry.Key, (JsonNode?)Described(entry.Place)))
        );
        schema["additionalProperties"] = false;
        if (keys.Where(key => IsRequired(place, key, variants)).ToList() is [_, ..] required)
        {
            schema["required"] = new JsonArray([.. required.Select(key => (JsonNode)key)]);
        }

        return schema;
    }

    private JsonObject Described(ParserProbe place)
    {
        var schema = Value(place);
        if (descriptions.TryGetValue(place.Path.Replace("[0]", "[]"), out var description))
        {
            schema.Insert(0, "description", description);
        }

        return schema;
    }

    // A longer message, such as "is missing, and …", is about a key that is required only in some files.
    private static bool IsRequired(ParserProbe place, string key, List<JsonObject> variants) =>
        variants
            .Where(variant => !variant.ContainsKey(key))
            .All(variant => Regex.IsMatch(place.Errors(variant, place.Key(key, []).Path), "(?m)^ is missing(:|$)"));

    private static string[] Keys(ParserProbe place, JsonObject siblings) =>
        Listed(place.Key(Nonsense, siblings).Errors(Nonsense), "; known here: (.+)", ", ");

    private static string[] Choices(ParserProbe place) =>
        Listed(place.Errors(Nonsense), "is not known; use (.+)", " or ");

    private static string[] Listed(string errors, string pattern, string separator) =>
        Regex.Match(errors, pattern).Groups[1].Value.Split(separator, StringSplitOptions.RemoveEmptyEntries);
}
