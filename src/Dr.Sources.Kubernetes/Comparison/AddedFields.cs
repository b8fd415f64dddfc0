using System.Collections.Frozen;
using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.Sources.Kubernetes.Comparison;

/// <summary>Fields that servers, admission and built-in controllers may add to an object of one type. Any other extra field is reported.</summary>
internal sealed class AddedFields(ResourceType type)
{
    // Users choose the keys and values of these maps, so an extra entry changes what the object selects, allows or configures.
    private static readonly FrozenSet<string> s_exact = FrozenSet.Create(
        StringComparer.Ordinal,
        "annotations",
        "binaryData",
        "capacity",
        "data",
        "default",
        "defaultRequest",
        "hard",
        "labels",
        "labelSelector",
        "limits",
        "matchExpressions",
        "matchFields",
        "matchLabels",
        "max",
        "maxLimitRequestRatio",
        "min",
        "namespaceSelector",
        "nodeSelector",
        "objectSelector",
        "openAPIV3Schema",
        "options",
        "overhead",
        "podSelector",
        "requests",
        "selector",
        "stringData",
        "volumeAttributes"
    );

    // At other depths, fields with these names have defaults.
    private static readonly FrozenSet<string> s_exactAtTheTop = FrozenSet.Create(
        StringComparer.Ordinal,
        "/parameters",
        "/rules"
    );

    // Scheduler defaults and namespace limits are added to pods, not to pod templates.
    private static readonly FrozenSet<string> s_ofPods = FrozenSet.Create(StringComparer.Ordinal, "limits", "requests");

    private static readonly FrozenSet<string> s_growingInPods = FrozenSet.Create(
        StringComparer.Ordinal,
        "imagePullSecrets",
        "tolerations",
        "volumeMounts",
        "volumes"
    );

    private readonly string _type = type.Name;
    private readonly bool _isWebhook = type.Group == "admissionregistration.k8s.io";
    private readonly bool _isKubernetes = type.IsKubernetes;
    private readonly bool _hasAuthorities = Authorities.AreIn(type);

    /// <summary>Names of maps in which nothing may be added, and pointers to some more.</summary>
    public static IEnumerable<string> Exact => s_exact.Concat(s_exactAtTheTop);

    public static bool IsExact(string pointer, string key) =>
        s_exact.Contains(key) || s_exactAtTheTop.Contains(pointer);

    /// <summary>Null if the addition is tolerated.</summary>
    public DifferenceKind? Evaluate(ComparedPlace at, JsonNode value) =>
        IsKnownKey(at, value) || Grows(at) || IsLimitOfPod(at) || IsSelectorOfWebhook(at, value) ? null
        : !_isKubernetes && !IsMetadata(at)
            ? HasDefault(at) ? null
                : DifferenceKind.Added
        : at.IsExact ? DifferenceKind.Added
        : KnownDefaults.Are(at.Key, value) ? null
        : DifferenceKind.Unknown;

    /// <summary>Whether the field is a CA bundle that its service sets, so that any value is accepted.</summary>
    public bool IsAuthority(ComparedPlace at) => _hasAuthorities && Authorities.AreAt(at.Pointer);

    /// <summary>Whether items may have been added to a list.</summary>
    public bool Grows(ComparedPlace at) =>
        at.Pointer == "/metadata/finalizers"
        || _type switch
        {
            "pods" => s_growingInPods.Contains(at.Key),
            "serviceaccounts" => at.Pointer is "/secrets" or "/imagePullSecrets",
            "namespaces" => at.Pointer == "/spec/finalizers",
            _ => false,
        };

    private static bool HasDefault(ComparedPlace at) => at.Schema is JsonObject schema && schema.ContainsKey("default");

    private static bool IsMetadata(ComparedPlace at) => at.Pointer.StartsWith("/metadata/", StringComparison.Ordinal);

    private bool IsLimitOfPod(ComparedPlace at) => _type == "pods" && s_ofPods.Contains(at.Key);

    // An empty selector matches all namespaces or objects, which is also a webhook's default.
    private bool IsSelectorOfWebhook(ComparedPlace at, JsonNode value) =>
        _isWebhook && at.Key is ("namespaceSelector" or "objectSelector") && value is JsonObject { Count: 0 };

    private bool IsKnownKey(ComparedPlace at, JsonNode value) =>
        value is JsonObject keys && at.Key is "labels" or "annotations"
            ? keys.All(key => KnownKeys.Are(_type, at.Pointer, key.Key))
            : at.IsExact
                && at.Pointer.LastIndexOf('/') is var end and > 0
                && KnownKeys.Are(_type, at.Pointer[..end], at.Key);
}
