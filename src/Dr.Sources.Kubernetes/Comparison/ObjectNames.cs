using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Browsing;
using Dr.Sources.Kubernetes.Model;

namespace Dr.Sources.Kubernetes.Comparison;

/// <summary>
/// Names objects as <c>Kind/namespace/name</c> or <c>Kind/name</c>. A kind that several groups have is written <c>Kind.group</c>, except
/// in the core group. Pure.
/// </summary>
public sealed class ObjectNames(IReadOnlyList<ResourceType> types)
{
    /// <summary>In place of the kind in a prefix.</summary>
    public const string AnyKind = "*";

    private readonly Dictionary<string, string> _kinds = types.ToDictionary(
        type => type.Name,
        type =>
            type.Group.Length == 0 || types.Count(other => other.Kind == type.Kind) == 1
                ? type.Kind
                : $"{type.Kind}.{type.Group}",
        StringComparer.Ordinal
    );

    public string Of(IndexEntry entry) => $"{_kinds.GetValueOrDefault(entry.Type, entry.Kind)}/{PathOf(entry)}";

    public string Of(ObjectName name) =>
        $"{_kinds.GetValueOrDefault(name.Type.Name, name.Type.Kind)}/{(name.Namespace is null ? "" : $"{name.Namespace}/")}{name.Name}";

    /// <summary>See <see cref="PointItem.Key"/>.</summary>
    public static string KeyOf(IndexEntry entry) => $"{entry.Type}/{PathOf(entry)}";

    /// <summary>The names of the types that a prefix selects. The kind may be spelled as in <c>--select</c>.</summary>
    public HashSet<string> TypesOf(string prefix)
    {
        var kind = prefix.Split('/')[0];
        var exact = _kinds.Where(pair => pair.Value == kind).Select(pair => pair.Key).ToHashSet(StringComparer.Ordinal);
        return exact.Count > 0
            ? exact
            : [.. types.Where(type => kind is "" or AnyKind || KubectlNames.Is(type, kind)).Select(type => type.Name)];
    }

    public Func<IndexEntry, bool> Below(string prefix)
    {
        var wanted = TypesOf(prefix);
        var path = PathOf(prefix);
        var isOfNamespace = prefix.Split('/')[0] == AnyKind;
        return entry =>
            wanted.Contains(entry.Type)
            && (!isOfNamespace || entry.Namespace is not null || entry.Type == "namespaces")
            && PointItem.IsBelow(PathOf(entry), path, '/');
    }

    /// <summary>Matches nothing if the kind is ambiguous.</summary>
    public Func<IndexEntry, bool> Exactly(string name)
    {
        var wanted = TypesOf(name);
        var path = PathOf(name);
        return entry => wanted.Count == 1 && wanted.Contains(entry.Type) && PathOf(entry) == path;
    }

    private static string PathOf(string name) => name.Split('/', 2).ElementAtOrDefault(1) ?? "";

    private static string PathOf(IndexEntry entry) =>
        entry.Namespace is { } space ? $"{space}/{entry.Name}" : entry.Name;
}
