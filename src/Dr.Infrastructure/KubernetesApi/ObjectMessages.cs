using System.Buffers.Text;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Dr.Infrastructure.Redaction;

namespace Dr.Infrastructure.KubernetesApi;

/// <summary>Filters what the cluster says about an object. Admission webhooks and policies may quote any of its values. Pure.</summary>
public static partial class ObjectMessages
{
    private const int MinValueLength = 4;

    // These identify things, and a message is of no use without them.
    private static readonly string[] s_names =
    [
        "apiVersion",
        "kind",
        "name",
        "namespace",
        "image",
        "labels",
        "selector",
        "managedFields",
        "resources",
        "type",
        "status",
        "clusterIP",
        "clusterIPs",
        "priorityClassName",
        "serviceAccount",
        "serviceAccountName",
        "storageClassName",
        "secretName",
        "claimName",
        "volumeName",
    ];

    /// <param name="subjects">The versions of the object that the text is about. If none is known, the reason of a denial is left out.</param>
    [return: NotNullIfNotNull(nameof(text))]
    public static string? Filter(string? text, params IReadOnlyList<JsonNode?> subjects)
    {
        if (text is null)
        {
            return null;
        }

        var values = subjects.SelectMany(ValuesOf).SelectMany(FormsOf).Where(value => value.Length >= MinValueLength);
        return ServerText.Filter(
            subjects.Any(subject => subject is not null) ? text : Denial().Replace(text, ""),
            values
        );
    }

    private static IEnumerable<string> ValuesOf(JsonNode? node) =>
        node switch
        {
            JsonObject members => members
                .Where(member => !s_names.Contains(member.Key))
                .SelectMany(member => ValuesOf(member.Value)),
            JsonArray items => items.SelectMany(ValuesOf),
            _ => node.AsText() is { } text ? [text] : [],
        };

    private static IEnumerable<string> FormsOf(string value)
    {
        var decoded = Base64.IsValid(value) ? Encoding.UTF8.GetString(Convert.FromBase64String(value)) : "";
        foreach (var line in $"{value}\n{decoded}".Split('\n', StringSplitOptions.TrimEntries))
        {
            yield return line;
            yield return line.Replace(@"\", @"\\", StringComparison.Ordinal)
                .Replace("\"", "\\\"", StringComparison.Ordinal);
        }

        foreach (var leak in TextScan.Find(value))
        {
            yield return value.Substring(leak.Start, leak.Length);
        }
    }

    [GeneratedRegex("(?<=denied (the )?request):.*", RegexOptions.Singleline)]
    private static partial Regex Denial();
}
