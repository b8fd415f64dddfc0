using Dr.Sources.Kubernetes.Model;

namespace Dr.EtcdObjects.Comparison;

/// <summary>The etcd key prefix, below <c>/registry/</c>, under which an API server stores the objects of a type.</summary>
public static class StoredType
{
    private static readonly Dictionary<string, string> s_special = new(StringComparer.Ordinal)
    {
        ["replicationcontrollers"] = "controllers",
        ["endpoints"] = "services/endpoints",
        ["services"] = "services/specs",
        ["ingresses.extensions"] = "ingress",
        ["ingresses.networking.k8s.io"] = "ingress",
        ["podsecuritypolicies.extensions"] = "podsecuritypolicy",
        ["podsecuritypolicies.policy"] = "podsecuritypolicy",
    };

    /// <summary>The count of the type's keys.</summary>
    /// <param name="counts">The key counts of all types at one revision.</param>
    public static long Count(ObjectTypeFacts type, IReadOnlyDictionary<string, long> counts) =>
        Places(type.Type).Sum(place => counts.GetValueOrDefault(place));

    /// <summary>The candidate prefixes of a type. Its objects are under one of them.</summary>
    public static IEnumerable<string> Places(string type)
    {
        if (s_special.TryGetValue(type, out var special))
        {
            return [special];
        }

        var (plural, group) = type.IndexOf('.', StringComparison.Ordinal) is > 0 and var dot
            ? (type[..dot], type[(dot + 1)..])
            : (type, "");
        string[] own = group.Length == 0 ? [] : [$"{group}/{plural}"];
        // Built-in types are stored under their plural regardless of group. A custom type with the same plural is not.
        return IsBuiltIn(group) ? [plural, .. own] : own;
    }

    private static bool IsBuiltIn(string group) =>
        !group.Contains('.', StringComparison.Ordinal) || group.EndsWith(".k8s.io", StringComparison.Ordinal);
}
