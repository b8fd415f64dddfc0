using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Dr.Errors;
using Dr.Infrastructure.Yaml;
using Dr.Json;

namespace Dr.Distributions.Model;

/// <summary>
/// Reads and edits a <c>config.yaml</c> one top-level key at a time. The distributions accept repeated keys and read YAML 1.1, so
/// everything that is not removed keeps its text. Pure.
/// </summary>
internal static partial class ConfigText
{
    /// <summary>In order. A key keeps its <c>+</c>, and a value that cannot be read is null.</summary>
    public static IEnumerable<(string Key, JsonNode? Value)> Entries(string text) =>
        AsFlow(text)?.Select(entry => (entry.Key, entry.Value))
        ?? Blocks(text)
            .Where(block => block.Key is not null)
            .Select(block => (block.Key!, TryRead(block.Text)?[block.Key!]));

    public static string Without(string text, IReadOnlyCollection<string> keys)
    {
        bool Stays(string? key) => key is null || !keys.Contains(key.TrimEnd('+'));
        return Entries(text).All(entry => Stays(entry.Key)) ? text
            : AsFlow(text) is { } flow
                ? Write(flow.Where(entry => Stays(entry.Key)).Select(entry => (entry.Key, entry.Value)))
            : string.Concat(
                Blocks(text)
                    .Select(block => Stays(block.Key) ? block.Text : string.Concat(Comment().Matches(block.Text)))
            );
    }

    public static string Write(IEnumerable<(string Key, JsonNode? Value)> entries) =>
        string.Concat(entries.Select(entry => $"{entry.Key}: {JsonSerializer.Serialize(entry.Value, DrJson.Line)}\n"));

    private static JsonObject? AsFlow(string text) =>
        FlowStart().IsMatch(text) ? TryRead(text.TrimStart('\uFEFF')) : null;

    private static List<(string? Key, string Text)> Blocks(string text)
    {
        text = text.TrimStart('\uFEFF');
        var keys = Key().Matches(text);
        var starts = keys.Where(key => key.Groups["indent"].Length <= keys[0].Groups["indent"].Length).ToList();
        int StartOf(int index) => index < starts.Count ? starts[index].Index : text.Length;
        return
        [
            (null, text[..StartOf(0)]),
            .. starts.Select((start, index) => (start.Groups["key"].Value, text[start.Index..StartOf(index + 1)])),
        ];
    }

    private static JsonObject? TryRead(string text)
    {
        try
        {
            return YamlJson.ReadObject(text, "config.yaml");
        }
        catch (IntegrityException)
        {
            // For example an alias. The file is captured and restored regardless.
            return null;
        }
    }

    [GeneratedRegex("""^(?<indent> *)["']?(?<key>\w[\w.-]*\+?)["']? *:(?=\s|$)""", RegexOptions.Multiline)]
    private static partial Regex Key();

    [GeneratedRegex(@"\A\uFEFF?(\s|---|#.*\n)*\{")]
    private static partial Regex FlowStart();

    [GeneratedRegex(@"^#.*\n", RegexOptions.Multiline)]
    private static partial Regex Comment();
}
