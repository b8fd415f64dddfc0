namespace Dr.EndToEnd.Tests.Twins;

/// <summary>A type of object, and the path of its collection in the API.</summary>
internal sealed record ResourceType(string Kind, string Collection)
{
    /// <summary>The namespaced types that an application has, and those that controllers create for it.</summary>
    public static IEnumerable<ResourceType> In(string space) =>
        new (string Api, string[] Kinds)[]
        {
            ("api/v1", ["ConfigMap", "Secret", "Service", "ServiceAccount", "PersistentVolumeClaim", "Pod", "Event"]),
            ("apis/apps/v1", ["Deployment", "StatefulSet", "ReplicaSet", "ControllerRevision"]),
            ("apis/autoscaling/v2", ["HorizontalPodAutoscaler"]),
            ("apis/batch/v1", ["Job", "CronJob"]),
            ("apis/discovery.k8s.io/v1", ["EndpointSlice"]),
            ("apis/networking.k8s.io/v1", ["NetworkPolicy"]),
            ("apis/rbac.authorization.k8s.io/v1", ["Role", "RoleBinding"]),
            ($"apis/{space}.example/v1", ["Basket"]),
        }.SelectMany(group => group.Kinds.Select(kind => Of($"{group.Api}/namespaces/{space}", kind)));

    public static ResourceType In(string space, string kind) => In(space).Single(type => type.Kind == kind);

    public static ResourceType Namespace { get; } = Of("api/v1", "Namespace");

    public static ResourceType Definition { get; } = Of("apis/apiextensions.k8s.io/v1", "CustomResourceDefinition");

    /// <summary>The cluster-scoped objects of an application, apart from its namespace.</summary>
    public static IEnumerable<(ResourceType Type, string Name)> ClusterObjectsOf(string space) =>
        [
            (Definition, $"baskets.{space}.example"),
            (Of("api/v1", "PersistentVolume"), $"{space}-data"),
            (Of("api/v1", "PersistentVolume"), $"{space}-spare"),
            (Of("apis/rbac.authorization.k8s.io/v1", "ClusterRole"), $"{space}-reader"),
            (Of("apis/rbac.authorization.k8s.io/v1", "ClusterRole"), $"{space}-demo"),
            (Of("apis/rbac.authorization.k8s.io/v1", "ClusterRoleBinding"), $"{space}-readers"),
        ];

    private static ResourceType Of(string prefix, string kind) =>
        new(kind, $"/{prefix}/{kind.ToLowerInvariant().Replace("policy", "policie", StringComparison.Ordinal)}s");
}
