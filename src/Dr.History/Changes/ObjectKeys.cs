using System.Text;
using Dr.EtcdObjects.Comparison;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Etcd.Browsing;

namespace Dr.History.Changes;

/// <summary>Finds the object that a key of etcd holds. A key is <c>PREFIX/[GROUP/]PLURAL/[NAMESPACE/]NAME</c>. Pure.</summary>
/// <param name="types">The known types.</param>
internal sealed class ObjectKeys(IReadOnlyList<ResourceType> types)
{
    private readonly ILookup<string, ResourceType> _byKind = types.ToLookup(type => type.Kind);
    private readonly ILookup<string, ResourceType> _byPlace = (
        from type in types.Append(ApiTypes.Secrets)
        from place in StoredType.Places(type.Name)
        select (place, type)
    ).ToLookup(pair => pair.place, pair => pair.type);

    /// <summary>The namespace of a key, or the name of a Namespace; null for another cluster-scoped object. Needs no value.</summary>
    /// <param name="path">The segments after the prefix.</param>
    public static string? SpaceOf(string[] path) =>
        path switch
        {
            ["namespaces", var name] => name,
            [var group, _, _] when group.Contains('.', StringComparison.Ordinal) => null,
            [_, .., var space, _] => space,
            _ => null,
        };

    /// <returns>A built-in type has the version that the cluster prefers, and a custom one that in which it is stored.</returns>
    public ObjectName? NameOf(string key, StoredValue value)
    {
        var segments = key.Split('/', StringSplitOptions.RemoveEmptyEntries);
        if (value.Object is not var (version, kind, space, name))
        {
            return value.IsEncrypted || key.StartsWith("/registry/", StringComparison.Ordinal)
                ? ByPlace(segments)
                : null;
        }

        if (segments.Length < (space is null ? 2 : 3) || segments[^1] != KeyText.Of(Encoding.UTF8.GetBytes(name)))
        {
            return null;
        }

        var group = ResourceType.GroupOf(version);
        var known = _byKind[kind].FirstOrDefault(type => type.Group == group);
        var plural = known?.Plural ?? (kind == "Node" ? "nodes" : segments[space is null ? ^2 : ^3]);
        return new(
            known is { IsKubernetes: true }
                ? known
                : new(group, version.Split('/')[^1], kind, plural, space is not null),
            space,
            name
        );
    }

    // The kind of a custom type that the point does not know is not in its key.
    private ObjectName? ByPlace(string[] segments) =>
        (
            from length in (int[])[1, 2]
            where segments.Length > length + 1
            from type in _byPlace[string.Join('/', segments[1..^length])]
            where type.IsNamespaced == (length == 2)
            select new ObjectName(type, length == 2 ? segments[^2] : null, segments[^1])
        ).FirstOrDefault()
        ?? (
            segments is [_, var group, var plural, .. { Length: <= 1 } space, var name]
            && group.Contains('.', StringComparison.Ordinal)
                ? new(new(group, "v1", plural, plural, space.Length == 1), space.FirstOrDefault(), name)
                : null
        );
}
