using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Topology;
using Dr.Sources.Kubernetes.Selection;

namespace Dr.Sources.Kubernetes.Comparison;

/// <summary>Translates the names that kubectl and Dr print into those of a selection. Pure.</summary>
public static class KubectlNames
{
    // For points that recorded no short names, and for types that are not exported.
    private static readonly Dictionary<string, string> s_shortNames = new(StringComparer.OrdinalIgnoreCase)
    {
        ["cj"] = "cronjobs.batch",
        ["cm"] = "configmaps",
        ["crd"] = CustomTypes.Definitions,
        ["crds"] = CustomTypes.Definitions,
        ["csr"] = "certificatesigningrequests.certificates.k8s.io",
        ["deploy"] = "deployments.apps",
        ["ds"] = "daemonsets.apps",
        ["ep"] = "endpoints",
        ["ev"] = "events",
        ["hpa"] = "horizontalpodautoscalers.autoscaling",
        ["ing"] = "ingresses.networking.k8s.io",
        ["limits"] = "limitranges",
        ["netpol"] = "networkpolicies.networking.k8s.io",
        ["no"] = "nodes",
        ["ns"] = "namespaces",
        ["pc"] = "priorityclasses.scheduling.k8s.io",
        ["pdb"] = "poddisruptionbudgets.policy",
        ["po"] = "pods",
        ["pv"] = "persistentvolumes",
        ["pvc"] = "persistentvolumeclaims",
        ["quota"] = "resourcequotas",
        ["rc"] = "replicationcontrollers",
        ["rs"] = "replicasets.apps",
        ["sa"] = "serviceaccounts",
        ["sc"] = "storageclasses.storage.k8s.io",
        ["sts"] = "statefulsets.apps",
        ["svc"] = "services",
    };

    /// <summary>Whether a word names the type: its short name, or its kind or plural in any case, with or without its group.</summary>
    public static bool Is(ResourceType type, string word) =>
        word.Equals(type.Kind, StringComparison.OrdinalIgnoreCase)
        || word.Equals(type.Plural, StringComparison.OrdinalIgnoreCase)
        || word.Equals(type.Name, StringComparison.OrdinalIgnoreCase)
        || word.Equals($"{type.Kind}.{type.Group}", StringComparison.OrdinalIgnoreCase)
        || (s_shortNames.TryGetValue(word, out var name) ? name == type.Name : type.ShortNames.Contains(word));

    /// <summary>Whether a word is the short name of a built-in type.</summary>
    public static bool IsShortName(string word) => s_shortNames.ContainsKey(word);

    /// <summary>Rewrites <c>objects:KIND/NAME</c>, <c>volumes:NAMESPACE/CLAIM</c>, and <c>TYPE NAME</c> as findings print it.</summary>
    public static string Normalize(string term) =>
        term.Trim().Split(':', 2) switch
        {
            [RestoreParts.Objects, var name] when name.Split('/') is ["Namespace", var space] => $"namespace/{space}",
            [RestoreParts.Objects, var name] => name,
            ["volumes", var name] => name.Contains('/', StringComparison.Ordinal)
                ? $"PersistentVolumeClaim/{name}"
                : term.Trim(),
            _ => term.Trim().Split(' ', 2) is [var type, var name] && !type.AsSpan().ContainsAny("/=")
                ? $"{type}/{name.Trim()}"
                : term.Trim(),
        };

    /// <summary>Completes an entry as kubectl would: <c>deploy/web</c> and <c>deploy</c> are limited to a namespace.</summary>
    /// <param name="space">The value of <c>-n</c>; null if it was not given.</param>
    /// <param name="fallback">The namespace of a single object without <c>-n</c>; null for none.</param>
    /// <param name="types">Those that are known.</param>
    public static string Complete(string entry, string? space, string? fallback, IReadOnlyList<ResourceType> types)
    {
        var terms = entry
            .Split(',')
            .Select(Normalize)
            .Select(term => CompleteTerm(term, space, fallback, types))
            .ToList();
        return string.Join(
            ',',
            space is not null && terms.TrueForAll(IsFilter) ? terms.Append($"namespace/{space}") : terms
        );
    }

    /// <summary>Replaces the short names of custom types, which an archive does not record.</summary>
    public static string Expand(string entry, IReadOnlyList<ResourceType> types) =>
        string.Join(
            ',',
            entry
                .Split(',')
                .Select(term =>
                {
                    var word = Normalize(term);
                    var (head, rest) = word.StartsWith("kind=", StringComparison.Ordinal)
                        ? ("kind=", word[5..])
                        : ("", word);
                    var kind = rest.Split('/')[0];
                    return
                        !s_shortNames.ContainsKey(kind)
                        && types.FirstOrDefault(type => type.ShortNames.Contains(kind)) is { } type
                        ? $"{head}{type.Name}{rest[kind.Length..]}"
                        : term;
                })
        );

    private static bool IsFilter(string term) =>
        term.StartsWith("kind=", StringComparison.Ordinal) || term.StartsWith("label=", StringComparison.Ordinal);

    private static string CompleteTerm(
        string term,
        string? space,
        string? fallback,
        IReadOnlyList<ResourceType> types
    ) =>
        term.Split('/') switch
        {
            _ when IsFilter(term) => term,
            [{ Length: > 0 } kind] => $"kind={kind}",
            [var kind, var name] when Is(ApiTypes.Namespaces, kind) => $"namespace/{name}",
            [var kind, var name] => types
                .Append(ApiTypes.Secrets)
                .FirstOrDefault(type => Is(type, kind))
                ?.IsNamespaced switch
            {
                true when (space ?? fallback) is { } within => $"{kind}/{within}/{name}",
                null when space is not null => $"{kind}/{space}/{name}",
                _ => term,
            },
            _ => term,
        };
}
