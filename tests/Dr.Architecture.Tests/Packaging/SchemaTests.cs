using System.Collections.Concurrent;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.Yaml;
using Dr.Service;
using Dr.Testing;
using Dr.Testing.CommandLine;
using Dr.Testing.Compatibility;
using Dr.Testing.Servers;

namespace Dr.Architecture.Tests.Packaging;

/// <summary>The schemas of dr.yaml and the inventory are generated from the parsers. <c>DR_WRITE_REFERENCE=1</c> writes them.</summary>
public sealed class SchemaTests
{
    private const string Configuration = "dr.schema.json";
    private const string Inventory = "inventory.schema.json";
    private const string Store = "store: {file: {directory: points}}";

    private static readonly JsonSerializerOptions s_readable = new()
    {
        WriteIndented = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    private static readonly ConcurrentDictionary<string, JsonObject> s_generated = new();

    [Theory]
    [InlineData(Configuration)]
    [InlineData(Inventory)]
    public void The_schema_is_current(string schema)
    {
        var generated = Generate(schema).ToJsonString(s_readable) + "\n";
        if (Environment.GetEnvironmentVariable("DR_WRITE_REFERENCE") == "1")
        {
            File.WriteAllText(PathOf(schema), generated);
        }

        Assert.True(
            generated == File.ReadAllText(PathOf(schema)),
            $"docs/reference/schema/{schema} is outdated: run DR_WRITE_REFERENCE=1 ./test.sh Dr.Architecture.Tests"
        );
    }

    [Theory]
    [InlineData(Configuration, "configuration-keys")]
    [InlineData(Inventory, "inventory-keys")]
    public void The_schema_has_every_released_key(string schema, string list) =>
        Release.AssertKept(list, KeysOf(Generate(schema), "").Where(path => !Regex.IsMatch(path, @"^$|\[\]$|\.a$")));

    [Theory]
    [InlineData(Configuration, "configuration.md")]
    [InlineData(Inventory, "inventory.md")]
    public async Task The_schema_accepts_the_example_in_the_manual(string schema, string page)
    {
        var example = Page(page).Split("```yaml\n")[1].Split("```")[0];

        (await ValidateAsync(schema, example)).Succeeded();
    }

    [Theory, Slow]
    [InlineData(
        true,
        Configuration,
        $"x-a: 1\nclusters: [{{name: 7, retention: {{unattended: 'Yes'}}, proof: }}]\n{Store}"
    )]
    [InlineData(true, Configuration, $"clusters: [{{name: a, etcd: {{endpoints: 'http://a,http://b'}}}}]\n{Store}")]
    [InlineData(false, Configuration, "clusters: [{name: a}]")]
    [InlineData(false, Configuration, $"clusters: [{{name: a, retension: {{}}}}]\n{Store}")]
    [InlineData(false, Configuration, $"clusters: [{{name: a, retention: {{daily: many}}}}]\n{Store}")]
    [InlineData(false, Configuration, $"clusters: [{{name: a}}]\nservice: {{log: xml}}\n{Store}")]
    [InlineData(true, Inventory, "cluster: a\nhosts: [{name: a, address: a, kind: ssh, ssh: {port: 22}}]")]
    [InlineData(
        true,
        Inventory,
        "cluster: a\nobjects: {inCluster: true, nodePorts: {30080: 31080}, clusterIPs: clear}"
    )]
    [InlineData(false, Inventory, "cluster: a\nobjects: {inCluster: maybe}")]
    [InlineData(false, Inventory, "cluster: a\nhosts: {name: a}")]
    public async Task A_stock_validator_and_the_parser_agree(bool isValid, string schema, string yaml)
    {
        var refusal = Record.Exception(() => Parse(schema, yaml));
        var validated = await ValidateAsync(schema, yaml);

        Assert.True(isValid ? refusal is null : refusal is ConfigurationException, $"{refusal}");
        Assert.True(isValid == (validated.ExitCode == 0), validated.Error);
    }

    [Fact]
    public async Task Init_names_the_schema_in_the_first_line_and_writes_it_beside_the_file()
    {
        using var fixture = new ProgramFixture("schema");

        var run = await fixture.RunAsync(ServiceProgram.RunAsync, ["init", "--to", "site/dr.yaml"]);

        Assert.True(run.ExitCode == 0, $"{run}");
        var text = await File.ReadAllTextAsync(fixture.PathOf("site/dr.yaml"));
        Assert.StartsWith($"# yaml-language-server: $schema=./{Configuration}\n", text);
        var written = JsonNode.Parse(await File.ReadAllTextAsync(fixture.PathOf($"site/{Configuration}")))!;
        Assert.Equal("dr.yaml", (string?)written["title"]);
        (await ValidateAsync(Configuration, text)).Succeeded();
    }

    private static string PathOf(string schema) => Path.Combine(Solution.Root, "docs/reference/schema", schema);

    private static string Page(string name) => File.ReadAllText(Path.Combine(Solution.Root, "docs/reference", name));

    private static void Parse(string schema, string text) =>
        _ =
            schema == Configuration
                ? DrConfiguration.Parse(text, "/nowhere/dr.yaml", _ => null)
                : (object)InventoryFile.Parse(text, "/nowhere/inventory.yaml");

    private static JsonObject Generate(string schema) =>
        s_generated.GetOrAdd(
            schema,
            name =>
                new SchemaGenerator(name == Configuration ? Descriptions() : []).Generate(
                    name == Configuration ? "dr.yaml" : "Dr inventory",
                    text => Parse(name, text)
                )
        );

    /// <summary>The rows of the key tables in configuration.md. Each table follows a heading with its path.</summary>
    private static Dictionary<string, string> Descriptions()
    {
        var (descriptions, prefix) = (new Dictionary<string, string>(), "");
        foreach (var line in Regex.Replace(Page("configuration.md"), @"\[([^\[\]]+)\]\([^)]+\)", "$1").Split('\n'))
        {
            if (Regex.Match(line, "^##+ (`([^`]+)`)?") is { Success: true } heading)
            {
                prefix = heading.Groups[2].Success ? $"{heading.Groups[2].Value}." : "";
            }
            else if (Regex.Match(line, @"^\| `(\w+)` \| (.+?) \| (.+) \|$") is { Success: true } row)
            {
                var (otherwise, meaning) = (row.Groups[2].Value, row.Groups[3].Value);
                descriptions.TryAdd(
                    prefix + row.Groups[1].Value,
                    otherwise is "required" or "none" or "below" ? meaning : $"{meaning} (default: {otherwise})"
                );
            }
        }

        return descriptions;
    }

    /// <summary>As the lists of a release spell them, where <c>a</c> stands for a name that the user chooses.</summary>
    private static IEnumerable<string> KeysOf(JsonNode? schema, string path) =>
        schema is not JsonObject fields
            ? []
            :
            [
                path.TrimStart('.'),
                .. KeysOf(fields["items"], $"{path}[]"),
                .. KeysOf(fields["additionalProperties"], $"{path}.a"),
                .. (fields["properties"]?.AsObject() ?? []).SelectMany(key => KeysOf(key.Value, $"{path}.{key.Key}")),
            ];

    private static async Task<ToolResult> ValidateAsync(string schema, string yaml)
    {
        using var folder = TestFolder.Create("schema");
        await File.WriteAllTextAsync(folder.File(schema), Generate(schema).ToJsonString());
        var document = YamlJson.ReadAll(new StringReader(yaml), "the example").Single();
        await File.WriteAllTextAsync(folder.File("file.json"), document.ToJsonString());
        return await StockTools.RunAsync(
            StockTools.Python,
            ["-m", "jsonschema", "--instance", folder.File("file.json"), folder.File(schema)]
        );
    }
}
