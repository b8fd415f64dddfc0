using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Selection;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Finds the target type for a captured object: the same type, or the same kind in another version or a successor group.</summary>
internal sealed class TypeMatch(DiscoveredTypes types)
{
    /// <summary>The types that a backup exports, and Secrets.</summary>
    public IEnumerable<ResourceType> Stored =>
        types.Exported.Where(type => TypeRules.Why(type) is null || type == ApiTypes.Secrets);

    /// <summary>Null if the target does not serve that kind.</summary>
    public ResourceType? For(ResourceType captured) =>
        types.Find(captured.ApiVersion, captured.Kind)
        ?? types.Similar(captured.Group, captured.Kind).FirstOrDefault(type => type.Allows("create"));

    public ObjectName? For(ObjectName captured) =>
        For(captured.Type) is { } type ? captured with { Type = type } : null;

    /// <summary>An object that another one names by group and kind.</summary>
    public ResourceType? For(string group, string kind) => types.Similar(group, kind).FirstOrDefault();

    public bool HasStatus(ResourceType type) => types.SubresourcesOf(type).Contains("status");
}
