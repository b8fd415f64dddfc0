using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.Sources.Kubernetes.Comparison;

/// <summary>
/// Selects the objects to restore. An object must match at least one entry, and all comma-separated conditions of that entry:
/// <c>namespace/shop</c>, <c>kind=Deployment</c> (kind, plural, or either with its group), <c>label=app=web</c>, <c>label=app</c>,
/// <c>Deployment/shop/web</c>, <c>ClusterRole/admin</c>.
/// </summary>
/// <remarks>The namespaces and custom resource definitions of selected objects are included, see <see cref="BringsAlong"/>.</remarks>
public sealed class ObjectSelection
{
    private readonly HashSet<string> _namespaces;
    private readonly IReadOnlyList<(string Text, IReadOnlyList<Condition> Conditions)> _entries;

    /// <param name="namespaces">Nothing outside of these is selected; empty: no limit.</param>
    /// <param name="entries">As users write them; empty: everything.</param>
    /// <exception cref="FormatException">An entry is invalid. The message is for the user.</exception>
    public ObjectSelection(IReadOnlyList<string> namespaces, IReadOnlyList<string> entries)
    {
        _namespaces = namespaces.ToHashSet(StringComparer.Ordinal);
        _entries = [.. entries.Select(entry => (entry, (IReadOnlyList<Condition>)[.. entry.Split(',').Select(Parse)]))];
    }

    private delegate bool Condition(ObjectName name, JsonObject content);

    /// <exception cref="FormatException">The entry is invalid. The message is for the user.</exception>
    public static string Check(string entry)
    {
        _ = new ObjectSelection([], [entry]);
        return entry;
    }

    public bool Covers(ObjectName name, JsonObject content) =>
        (_namespaces.Count == 0 || SpaceOf(name) is { } space && _namespaces.Contains(space))
        && (_entries.Count == 0 || EntriesMatching(name, content).Any());

    /// <summary>The entries and namespaces, as written, that select an object which is covered.</summary>
    public IEnumerable<string> SelectorsOf(ObjectName name, JsonObject content) =>
        SpaceOf(name) is { } space ? EntriesMatching(name, content).Append(space) : EntriesMatching(name, content);

    /// <summary>Whether the object is included with the objects that belong to it: a namespace or a custom resource definition.</summary>
    public static bool BringsAlong(ObjectName name) =>
        name.Type.Name is "namespaces" or "customresourcedefinitions.apiextensions.k8s.io";

    /// <summary>Whether an entry is limited to one of these types.</summary>
    internal static bool NamesTypeAmong(string entry, IReadOnlyList<ResourceType> types) =>
        entry
            .Split(',', StringSplitOptions.TrimEntries)
            .Where(term => !term.StartsWith("namespace/", StringComparison.Ordinal))
            .Select(term => term.StartsWith("kind=", StringComparison.Ordinal) ? term[5..] : term.Split('/')[0])
            .Any(kind => types.Any(type => Is(type, kind)));

    private IEnumerable<string> EntriesMatching(ObjectName name, JsonObject content) =>
        from entry in _entries
        where entry.Conditions.All(condition => condition(name, content))
        select entry.Text;

    private static Condition Parse(string text)
    {
        var word = text.Trim();
        return word.Split('/') switch
        {
            _ when word.StartsWith("kind=", StringComparison.Ordinal) => Kind(word[5..]),
            _ when word.StartsWith("label=", StringComparison.Ordinal) => Label(word[6..]),
            ["namespace", { Length: > 0 } space] => (name, _) => SpaceOf(name) == space,
            [{ Length: > 0 } kind, { Length: > 0 } name] => One(kind, null, name),
            [{ Length: > 0 } kind, { Length: > 0 } space, { Length: > 0 } name] => One(kind, space, name),
            _ => throw new FormatException(
                $"'{text}' selects nothing; write namespace/NAME, kind=KIND, label=KEY=VALUE or KIND/NAMESPACE/NAME"
            ),
        };
    }

    private static Condition Kind(string kind) =>
        kind.Length > 0
            ? (name, _) => Is(name.Type, kind)
            : throw new FormatException("kind= names no kind; write for example kind=Deployment");

    private static Condition Label(string label)
    {
        var parts = label.Split('=', 2);
        if (parts[0].Length == 0)
        {
            throw new FormatException("label= names no label; write for example label=app=web");
        }

        return (_, content) =>
            content.Label(parts[0]) is { } value && (parts.Length == 1 || value == parts[1].TrimStart('='));
    }

    private static Condition One(string kind, string? space, string name) =>
        (found, _) => found.Namespace == space && found.Name == name && Is(found.Type, kind);

    /// <summary>Whether a word names the type: its kind or plural in any case, with or without its group.</summary>
    internal static bool Is(ResourceType type, string kind) =>
        kind.Equals(type.Kind, StringComparison.OrdinalIgnoreCase)
        || kind.Equals(type.Plural, StringComparison.OrdinalIgnoreCase)
        || kind.Equals(type.Name, StringComparison.OrdinalIgnoreCase)
        || kind.Equals($"{type.Kind}.{type.Group}", StringComparison.OrdinalIgnoreCase);

    // Selecting a namespace also selects the Namespace object.
    private static string? SpaceOf(ObjectName name) => name.Type.Name == "namespaces" ? name.Name : name.Namespace;
}
