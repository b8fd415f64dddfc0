using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Infrastructure.Yaml;

namespace Dr.Sources.Kubernetes.Trees;

/// <summary>Reads the file that says what is deployment-specific.</summary>
public static class DeploymentRulesFile
{
    private const string Page = "docs/reference/objects.md";
    private const string BuiltInName = "deployment-rules.yaml";
    private static readonly Lazy<string> s_builtInText = new(ReadBuiltIn);
    private static readonly Lazy<DeploymentRules> s_builtIn = new(() => Parse(s_builtInText.Value, BuiltInName));

    /// <summary>The default rules.</summary>
    public static DeploymentRules BuiltIn => s_builtIn.Value;

    /// <summary>The text of the default rules with comments, as a template for users.</summary>
    public static string BuiltInText => s_builtInText.Value;

    /// <exception cref="ConfigurationException">The file is invalid; all errors are included.</exception>
    /// <exception cref="DrException">The file cannot be read (<see cref="ErrorCode.Usage"/>).</exception>
    public static DeploymentRules Read(string path) => YamlFile.Read(path, Page, Rules);

    /// <inheritdoc cref="Read"/>
    public static DeploymentRules Parse(string text, string path) => YamlFile.Parse(text, path, Page, Rules);

    private static DeploymentRules Rules(YamlSection root)
    {
        var builtIn = root.Optional("builtIn", YamlValues.Boolean, true);
        var own = new DeploymentRules(
            root.List("whole", Pattern),
            [.. root.List("fields", Fields).SelectMany(fields => fields)]
        );
        return builtIn ? own.Then(BuiltIn) : own;
    }

    private static ObjectPattern Pattern(YamlSection section) =>
        new(
            section.Required("type", Glob) ?? Dr.Sources.Kubernetes.Trees.Glob.Any,
            section.Optional("namespace", Glob, Dr.Sources.Kubernetes.Trees.Glob.Any),
            section.Optional("name", Glob, Dr.Sources.Kubernetes.Trees.Glob.Any)
        );

    private static IReadOnlyList<FieldRule> Fields(YamlSection section)
    {
        var objects = Pattern(section);
        var except = section.Values("except", YamlValues.Text);
        var placeholder = section.Optional<JsonValue?>("placeholder", Placeholder, null);
        var paths = section.Values("paths", FieldPath.Parse);
        if (paths.Count == 0)
        {
            section.Problem("paths", "is missing or empty; name at least one field");
        }

        return [.. paths.Select(path => new FieldRule(objects, path, except, placeholder))];
    }

    private static Glob Glob(string text) => new(YamlValues.Text(text));

    // Quotes are already removed here, so an integer becomes a number and anything else a string.
    private static JsonValue Placeholder(string text) =>
        long.TryParse(text, out var number) ? JsonValue.Create(number) : JsonValue.Create(text);

    private static string ReadBuiltIn()
    {
        using var stream = typeof(DeploymentRulesFile).Assembly.GetManifestResourceStream(BuiltInName)!;
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }
}
