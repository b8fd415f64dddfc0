using System.Buffers.Text;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Sources.Kubernetes.Leaks;

namespace Dr.Sources.Kubernetes.Clones;

/// <summary>One text of an object that may hold an address. It may be a secret.</summary>
/// <param name="Key">Its field, its key in a ConfigMap or a Secret, or the name of its environment variable.</param>
internal sealed partial record Setting(string Key, JsonNode Node, bool IsEncoded)
{
    // These name other things than hosts. An image is only read, and its registry must exist before the clone runs.
    private static readonly string[] s_names =
    [
        "apiVersion",
        "image",
        "labels",
        "matchLabels",
        "matchExpressions",
        "selector",
        "managedFields",
        "status",
        "ownerReferences",
        "finalizers",
        LeakScanner.LastApplied,
    ];

    private static readonly string[] s_builtInNames =
    [
        "name",
        "key",
        "path",
        "subPath",
        "secretName",
        "claimName",
        "serviceAccount",
        "serviceAccountName",
    ];

    /// <summary>Encoded bytes are one character each, so that any encoding survives a change.</summary>
    public string Text { get; } =
        IsEncoded ? Encoding.Latin1.GetString(Convert.FromBase64String(Node.AsText()!)) : Node.AsText()!;

    /// <summary>Binary formats have lengths and checksums, so they cannot be edited as text.</summary>
    public bool IsBinary => Text.Any(character => character is < '\t' or (> '\r' and < '\e'));

    public static List<Setting> In(ResourceType type, JsonObject content) =>
        [
            .. Below(type, "", content.At("metadata", "annotations")),
            .. content
                .Where(member => member.Key != "metadata")
                .SelectMany(member =>
                    member is { Key: "data" or "binaryData", Value: JsonObject data } && type.IsKubernetes
                        ? OfData(data, isEncoded: type == ApiTypes.Secrets || member.Key == "binaryData")
                        : Below(type, member.Key, member.Value)
                ),
        ];

    /// <summary>Changes its object so that it leads to the clones instead of their originals.</summary>
    public void Redirect(IEnumerable<ClonedNamespace> clones)
    {
        var text = clones.Aggregate(
            Text,
            (value, clone) =>
                value == clone.Original && NamespaceKey().IsMatch(Key) ? clone.Name : clone.Redirect(value)
        );
        if (text != Text && !IsBinary)
        {
            Node.ReplaceWith(
                JsonValue.Create(IsEncoded ? Convert.ToBase64String(Encoding.Latin1.GetBytes(text)) : text)
            );
        }
    }

    public override string ToString() => Key;

    private static IEnumerable<Setting> OfData(JsonObject data, bool isEncoded) =>
        from entry in data
        let text = entry.Value.AsText()
        where text is not null
        select new Setting(entry.Key, entry.Value!, isEncoded && Base64.IsValid(text));

    private static IEnumerable<Setting> Below(ResourceType type, string key, JsonNode? node)
    {
        if (s_names.Contains(key) || (type.IsKubernetes && s_builtInNames.Contains(key)))
        {
            return [];
        }

        return node switch
        {
            JsonObject variable when variable.TextAt("name") is { } name && variable.TextAt("value") is not null =>
            [
                new(name, variable["value"]!, false),
            ],
            JsonObject members => members.SelectMany(member => Below(type, member.Key, member.Value)),
            JsonArray items => items.SelectMany((item, index) => Below(type, OptionBefore(items, index) ?? key, item)),
            _ => node.AsText() is null ? [] : [new(key, node!, false)],
        };
    }

    private static string? OptionBefore(JsonArray arguments, int index) =>
        index > 0 && arguments[index - 1].AsText() is { } text && Option().IsMatch(text) ? text : null;

    [GeneratedRegex("^--[a-z.-]+$")]
    private static partial Regex Option();

    [GeneratedRegex("(namespaces?|(^|[_.-])ns)$", RegexOptions.IgnoreCase)]
    private static partial Regex NamespaceKey();
}
