using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using System.Text.RegularExpressions;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Json;
using Dr.Service;
using Dr.Service.Logging;
using Dr.Testing.CommandLine;
using Dr.Testing.Compatibility;
using Dr.Testing.Servers;
using Microsoft.Extensions.Logging;

namespace Dr.Architecture.Tests;

/// <summary>What was written against the release keeps working: names may be added, but not renamed or removed.</summary>
public sealed class ReleasedInterfaceTests
{
    private const string UnknownKey = "no-such-key-anywhere";

    [Fact]
    public void Commands_and_options_stay() => Release.AssertKept("commands", CommandTree.All());

    [Theory]
    [InlineData(ErrorCode.Failed, 1)]
    [InlineData(ErrorCode.Usage, 2)]
    [InlineData(ErrorCode.Degraded, 3)]
    [InlineData(ErrorCode.Damaged, 4)]
    [InlineData(ErrorCode.NoSuchPoint, 10)]
    [InlineData(ErrorCode.LeaseHeld, 11)]
    [InlineData(ErrorCode.KeyMissing, 12)]
    [InlineData(ErrorCode.Cancelled, 130)]
    public void Exit_codes_stay(ErrorCode code, int released) => Assert.Equal(released, (int)code);

    [Fact]
    public void Configuration_keys_stay()
    {
        using var folder = TestFolder.Create("released");

        AssertKeysKnown(
            "configuration-keys",
            text =>
            {
                File.WriteAllText(folder.File("dr.yaml"), text);
                DrConfiguration.Read(folder.File("dr.yaml"), _ => null);
            }
        );
    }

    [Fact]
    public void Inventory_keys_stay() =>
        AssertKeysKnown("inventory-keys", text => InventoryFile.Parse(text, "/etc/dr/inventory.yaml"));

    [Fact]
    public async Task Fields_of_json_results_stay()
    {
        using var fixture = new ProgramFixture("released");
        string[][] untyped =
        [
            ["completion", "bash"],
            ["backup", "no-such-cluster"],
        ];
        var fields = JsonResults
            .All.SelectMany(result => JsonFields.OfSchema(SchemaOf(result.Type), $"{result.Name} "))
            .ToList();
        foreach (var arguments in untyped)
        {
            var printed = (await fixture.RunAsync(ServiceProgram.RunAsync, [.. arguments, "--json"])).Json;
            fields.AddRange(JsonFields.Values(printed, $"{arguments[0]} ").Select(line => line.Split(" = ")[0]));
        }

        Release.AssertKept("json", fields);
    }

    // MetricsTests checks that this page lists exactly the metrics that the service has.
    [Fact]
    public void Metrics_stay() =>
        Release.AssertKept(
            "metrics",
            Regex
                .Matches(
                    File.ReadAllText(Path.Combine(Solution.Root, "docs/reference/metrics.md")),
                    @"(?m)^\| `(dr_[a-z_]+)[^`]*` \| (\w+) \|"
                )
                .Select(row => $"{row.Groups[1]} {row.Groups[2]}")
        );

    [Fact]
    public void Finding_codes_stay() => Release.AssertKept("findings", MessageTests.Codes());

    [Fact]
    public void Log_event_ids_stay() =>
        Release.AssertKept(
            "log-events",
            typeof(Log)
                .GetMethods(BindingFlags.Public | BindingFlags.Static)
                .Select(method => method.GetCustomAttribute<LoggerMessageAttribute>()?.EventId)
                .OfType<int>()
                .Select(id => $"{id}")
        );

    /// <summary>The schema of a type, with the sections that modules declare for it as extension properties.</summary>
    private static JsonNode SchemaOf(Type type) =>
        DrJson.Options.GetJsonSchemaAsNode(type, new JsonSchemaExporterOptions { TransformSchemaNode = WithSections });

    private static JsonNode WithSections(JsonSchemaExporterContext context, JsonNode schema)
    {
        var setters =
            from type in context.TypeInfo.Type.IsAssignableTo(typeof(Sectioned))
                ? Solution.Assemblies.SelectMany(assembly => assembly.GetExportedTypes())
                : []
            from method in type.GetMethods(BindingFlags.Public | BindingFlags.Static)
            where
                method.Name.StartsWith("set_", StringComparison.Ordinal)
                && method.GetParameters() is [var owner, _]
                && owner.ParameterType == context.TypeInfo.Type
            select (
                Name: JsonNamingPolicy.CamelCase.ConvertName(method.Name[4..]),
                Type: method.GetParameters()[1].ParameterType
            );
        foreach (var (name, section) in schema is JsonObject fields && fields.ContainsKey("properties") ? setters : [])
        {
            schema["properties"]![name] = Inlined(SchemaOf(section));
        }

        return schema;
    }

    // The references of a schema start at its own root, which is lost once it becomes part of another one.
    private static JsonNode? Inlined(JsonNode? node, params string[] followed) =>
        node switch
        {
            // A type may contain itself.
            JsonObject fields when fields["$ref"] is JsonValue path && followed.Contains($"{path}") => new JsonObject(),
            JsonObject fields when fields["$ref"] is JsonValue path => Inlined(
                $"{path}".Split('/').Skip(1).Aggregate(node.Root, (parent, name) => parent[name]!),
                [.. followed, $"{path}"]
            ),
            JsonObject fields => new JsonObject(
                fields.Select(field => KeyValuePair.Create(field.Key, Inlined(field.Value, followed)))
            ),
            _ => node?.DeepClone(),
        };

    /// <summary>Each key is read differently from a key that does not exist, whatever the wording of that error is.</summary>
    private static void AssertKeysKnown(string list, Action<string> read)
    {
        Release.AssertKept(list, Release.Interface(list).Where(IsKnown));

        bool IsKnown(string path)
        {
            var key = path.Split('.')[^1];
            var unknown = Problems(path[..^key.Length] + UnknownKey)
                .FirstOrDefault(problem => problem.Contains(UnknownKey));
            // why: if an unknown key is not reported, the section around it is gone
            return unknown is not null
                && !Problems(path).Any(problem => problem.StartsWith(unknown.Split(UnknownKey)[0] + key));
        }

        IReadOnlyList<string> Problems(string path) =>
            Assert.Throws<ConfigurationException>(() => read(DocumentWith(path.Split('.')).ToJsonString())).Problems;
    }

    /// <summary>A file with only that key: <c>hosts[].name</c> gives <c>{hosts: [{name: null}]}</c>.</summary>
    private static JsonObject DocumentWith(string[] path)
    {
        if (path is [var key])
        {
            return new() { [key] = null };
        }

        var inner = DocumentWith(path[1..]);
        if (path is ["hosts[]", ..])
        {
            inner["kind"] = "ssh";
        }

        return new() { [path[0].TrimEnd('[', ']')] = path[0].EndsWith("[]") ? new JsonArray(inner) : inner };
    }
}
