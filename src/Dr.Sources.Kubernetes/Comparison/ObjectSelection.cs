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
    private readonly IReadOnlyList<(string Text, IReadOnlyList<Term> Terms)> _entries;

    /// <param name="namespaces">Nothing outside of these is selected; empty: no limit.</param>
    /// <param name="entries">As users write them; empty: everything.</param>
    /// <exception cref="FormatException">An entry is invalid. The message is for the user.</exception>
    public ObjectSelection(IReadOnlyList<string> namespaces, IReadOnlyList<string> entries)
    {
        _namespaces = namespaces.ToHashSet(StringComparer.Ordinal);
        _entries = [.. entries.Select(entry => (entry, (IReadOnlyList<Term>)[.. entry.Split(',').Select(Parse)]))];
    }

    /// <summary>The namespaces outside of which nothing is selected; null if there is no such limit.</summary>
    public IReadOnlySet<string>? Namespaces =>
        _entries
            .Select(entry => entry.Terms.Select(term => term.Namespace).FirstOrDefault(space => space is not null))
            .ToList()
            is [_, ..] spaces
        && !spaces.Contains(null)
            ? spaces.OfType<string>().ToHashSet(StringComparer.Ordinal)
        : _namespaces.Count > 0 ? _namespaces
        : null;

    /// <summary>Whether each entry names one object or one namespace.</summary>
    public bool IsByName =>
        _entries.Count > 0 && _entries.All(entry => entry.Terms is [{ Name: not null } or { Namespace: not null }]);

    /// <summary>Whether each entry names one object, and no namespace with its contents.</summary>
    public bool IsOfSingleObjects => _entries.Count > 0 && _entries.All(entry => entry.Terms is [{ Name: not null }]);

    /// <exception cref="FormatException">The entry is invalid. The message is for the user.</exception>
    public static string Check(string entry)
    {
        _ = new ObjectSelection([], [entry]);
        return entry;
    }

    /// <param name="content">Null to assume that its labels match.</param>
    public bool Covers(ObjectName name, JsonObject? content) =>
        (_namespaces.Count == 0 || SpaceOf(name) is { } space && _namespaces.Contains(space))
        && (_entries.Count == 0 || EntriesMatching(name, content).Any());

    /// <summary>Whether any object of that type could be covered.</summary>
    public bool MayCover(ResourceType type) =>
        _entries.Count == 0
        || _entries.Any(entry => entry.Terms.All(term => term.Kind is null || KubectlNames.Is(type, term.Kind)));

    /// <summary>Whether an entry names this object itself. The contents of a namespace are covered, but not named.</summary>
    public bool Names(ObjectName name) =>
        _entries.Any(entry =>
            entry.Terms is [{ Label: null } term]
            && term.Matches(name, null)
            && (term.Name is not null || (term.Kind is null && name.Namespace is null))
        );

    /// <summary>The entries and namespaces, as written, that select an object which is covered.</summary>
    public IEnumerable<string> SelectorsOf(ObjectName name, JsonObject content) =>
        SpaceOf(name) is { } space ? EntriesMatching(name, content).Append(space) : EntriesMatching(name, content);

    /// <summary>Whether the object is included with the objects that belong to it: a namespace or a custom resource definition.</summary>
    public static bool BringsAlong(ObjectName name) =>
        name.Type.Name is "namespaces" or "customresourcedefinitions.apiextensions.k8s.io";

    /// <summary>Whether an entry is limited to one of these types.</summary>
    public static bool NamesTypeAmong(string entry, IReadOnlyList<ResourceType> types) =>
        entry
            .Split(',')
            .Select(Parse)
            .Any(term => term.Kind is { } kind && types.Any(type => KubectlNames.Is(type, kind)));

    private IEnumerable<string> EntriesMatching(ObjectName name, JsonObject? content) =>
        from entry in _entries
        where entry.Terms.All(term => term.Matches(name, content))
        select entry.Text;

    private static Term Parse(string text)
    {
        var word = KubectlNames.Normalize(text);
        return word.Split('/') switch
        {
            ["kind="] => throw new FormatException("kind= names no kind; write for example kind=Deployment"),
            _ when word.StartsWith("kind=", StringComparison.Ordinal) => new Term(Kind: word[5..]),
            _ when word.StartsWith("label=", StringComparison.Ordinal) => word[6..].Split('=', 2)
                is [{ Length: > 0 }, ..] label
                ? new Term(Label: label)
                : throw new FormatException("label= names no label; write for example label=app=web"),
            ["namespace" or "ns", { Length: > 0 } space] => new Term(Namespace: space),
            [{ Length: > 0 } kind, { Length: > 0 } name] => new Term(kind, null, name),
            [{ Length: > 0 } kind, { Length: > 0 } space, { Length: > 0 } name] => new Term(kind, space, name),
            _ => throw new FormatException(
                $"'{text}' selects nothing; write namespace/NAME, kind=KIND, label=KEY=VALUE or KIND/NAMESPACE/NAME"
            ),
        };
    }

    // Selecting a namespace also selects the Namespace object.
    private static string? SpaceOf(ObjectName name) => name.Type.Name == "namespaces" ? name.Name : name.Namespace;

    /// <param name="Label">Its key, and its value if one is required.</param>
    private sealed record Term(
        string? Kind = null,
        string? Namespace = null,
        string? Name = null,
        string[]? Label = null
    )
    {
        public bool Matches(ObjectName name, JsonObject? content) =>
            (
                Name is null
                    ? Namespace is null || SpaceOf(name) == Namespace
                    : name.Name == Name && name.Namespace == Namespace
            )
            && (Kind is null || KubectlNames.Is(name.Type, Kind))
            && (
                Label is null
                || content is null
                || (content.Label(Label[0]) is { } value && (Label.Length == 1 || value == Label[1].TrimStart('=')))
            );
    }
}
