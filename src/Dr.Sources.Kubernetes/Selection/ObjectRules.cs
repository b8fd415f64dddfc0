using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Model;

namespace Dr.Sources.Kubernetes.Selection;

/// <summary>Decides whether an object is exported, and if not, why. Reads the object before stripping.</summary>
public sealed class ObjectRules(ServicesWithSelector services)
{
    public static readonly LeftOutRule OwnedPod = new(
        "owned-pod",
        "A pod with a controller (replica set, stateful set, daemon set, job …) is recreated by that controller."
    );

    public static readonly LeftOutRule MirrorPod = new(
        "mirror-pod",
        "A mirror pod represents a static pod, and the kubelet recreates it."
    );

    public static readonly LeftOutRule OwnedReplicaSet = new(
        "owned-replica-set",
        "A replica set is recreated by its deployment."
    );

    public static readonly LeftOutRule OwnedJob = new(
        "owned-job",
        "A cron job creates its own jobs when they are due."
    );

    public static readonly LeftOutRule OwnedClaim = new(
        "owned-claim",
        "A claim that belongs to a single pod (ephemeral volumes, devices) is recreated with that pod."
    );

    public static readonly LeftOutRule FoundEndpoints = new(
        "found-endpoints",
        "A controller generates the endpoints and endpoint slices of a service with a selector; manually created ones are kept."
    );

    public static readonly LeftOutRule LeaderElection = new(
        "leader-election",
        "A held lease, or an object that only records the leader, is renewed every few seconds by its holder."
    );

    public static readonly LeftOutRule RootCertificate = new(
        "root-certificate",
        "kube-root-ca.crt is published into each namespace by the controller manager."
    );

    public static readonly LeftOutRule AutomaticApiService = new(
        "automatic-api-service",
        "The API server registers the groups that it serves itself, and those of custom resource definitions."
    );

    public static readonly LeftOutRule Bootstrap = new(
        "bootstrap",
        "The API server creates these when it starts (default roles and bindings, priority classes, flow schemas, its own "
            + "config maps and address range); modified ones are kept."
    );

    private static readonly string[] s_mapsOfServer =
    [
        "extension-apiserver-authentication",
        "kube-apiserver-legacy-service-account-token-tracking",
    ];

    public static IReadOnlyList<LeftOutRule> All { get; } =
    [
        OwnedPod,
        MirrorPod,
        OwnedReplicaSet,
        OwnedJob,
        OwnedClaim,
        FoundEndpoints,
        LeaderElection,
        RootCertificate,
        AutomaticApiService,
        Bootstrap,
    ];

    /// <summary>Null if the object is exported.</summary>
    public LeftOutRule? Why(ObjectName name, JsonObject served) =>
        name.Type.Name switch
        {
            "pods" => WhyPod(served),
            "replicasets.apps" or "replicasets.extensions" => ControllerOf(served) == "Deployment"
                ? OwnedReplicaSet
                : null,
            "jobs.batch" => ControllerOf(served) == "CronJob" ? OwnedJob : null,
            // A pod does not start if a claim with that name exists and is not owned by it.
            "persistentvolumeclaims" or "resourceclaims.resource.k8s.io" => ControllerOf(served) == "Pod"
                ? OwnedClaim
                : null,
            "endpoints" => WhyEndpoints(name, served),
            "endpointslices.discovery.k8s.io" => WhySlice(served),
            "leases.coordination.k8s.io" => WhyLease(name, served),
            "configmaps" => WhyConfigMap(name, served),
            "apiservices.apiregistration.k8s.io" => served.Label("kube-aggregator.kubernetes.io/automanaged") is null
                ? null
                : AutomaticApiService,
            _ => BootstrapRules.Covers(name, served) ? Bootstrap : null,
        };

    private static LeftOutRule? WhyPod(JsonObject pod) =>
        pod.Annotation("kubernetes.io/config.mirror") is not null ? MirrorPod
        : ControllerOf(pod) is not null ? OwnedPod
        : null;

    private LeftOutRule? WhyEndpoints(ObjectName name, JsonObject endpoints) =>
        endpoints.Label("endpoints.kubernetes.io/managed-by") == "endpoint-controller"
        || name is { Namespace: "default", Name: "kubernetes" }
        || services.Has(name.Namespace, name.Name)
            ? FoundEndpoints
        : IsOnlyLeaderRecord(endpoints, "subsets") ? LeaderElection
        : null;

    private LeftOutRule? WhySlice(JsonObject slice)
    {
        var service = slice.Label("kubernetes.io/service-name");
        var space = slice.TextAt("metadata", "namespace");
        var manager = slice.Label("endpointslice.kubernetes.io/managed-by") ?? "";
        return
            manager.EndsWith("-controller.k8s.io", StringComparison.Ordinal)
            || (service, space) is ("kubernetes", "default")
            || services.Has(space, service)
            ? FoundEndpoints
            : null;
    }

    private static LeftOutRule? WhyLease(ObjectName name, JsonObject lease) =>
        name.Namespace == "kube-node-lease" || !string.IsNullOrEmpty(lease.TextAt("spec", "holderIdentity"))
            ? LeaderElection
            : null;

    private static LeftOutRule? WhyConfigMap(ObjectName name, JsonObject map) =>
        name.Name == "kube-root-ca.crt" ? RootCertificate
        : name.Namespace == "kube-system" && s_mapsOfServer.Contains(name.Name) ? Bootstrap
        : IsOnlyLeaderRecord(map, "data", "binaryData") ? LeaderElection
        : null;

    private static bool IsOnlyLeaderRecord(JsonObject content, params string[] payload) =>
        content.Annotation("control-plane.alpha.kubernetes.io/leader") is not null
        && payload.All(key => content.At(key) is null or JsonObject { Count: 0 } or JsonArray { Count: 0 });

    private static string? ControllerOf(JsonObject content) =>
        OwnerReference.Of(content).FirstOrDefault(owner => owner.Controller)?.Kind;
}
