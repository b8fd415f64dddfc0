using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.LiveCluster.Workloads;

/// <summary>A Deployment, StatefulSet or DaemonSet.</summary>
/// <param name="Name">As <c>Kind/namespace/name</c>.</param>
/// <param name="Ready">As its status says. After a restore that is stale until the controllers have caught up.</param>
public sealed record Workload(string Name, long Desired, long Ready)
{
    public static IReadOnlyList<ResourceType> Types { get; } =
    [ApiTypes.Deployments, ApiTypes.StatefulSets, ApiTypes.DaemonSets];

    /// <summary>Why its ready pods are not enough, see <see cref="Rollouts"/>; null if they are, or if any spec counts.</summary>
    public string? Rollout { get; init; }

    /// <summary>Why a Deployment cannot create its pods, as its status says.</summary>
    public string? Failure { get; init; }

    public static Workload Of(ResourceType type, JsonObject content) =>
        new(
            NameOf(ObjectName.Of(type, content)),
            (long?)(content.At("spec", "replicas") ?? content.At("status", "desiredNumberScheduled")) ?? 0,
            (long?)(content.At("status", "readyReplicas") ?? content.At("status", "numberReady")) ?? 0
        )
        {
            Failure = ObjectMessages.Filter(content.Condition("ReplicaFailure").TextAt("message"), content),
        };

    public static string NameOf(ObjectName name) => $"{name.Type.Kind}/{name.Namespace}/{name.Name}";

    /// <summary>The <see cref="Name"/> of the workload that a pod belongs to; null if it has no controller.</summary>
    public static string? OwnerOf(JsonObject pod)
    {
        var owner = pod.ListAt("metadata", "ownerReferences")
            .FirstOrDefault(reference => reference.IsTrueAt("controller"));
        var kind = owner.TextAt("kind");
        var space = pod.TextAt("metadata", "namespace");
        var name = owner.TextAt("name");
        // A Deployment names its ReplicaSets after itself and the hash of the pod template.
        return name is null ? null
            : kind == "ReplicaSet" && name.EndsWith($"-{pod.Label("pod-template-hash")}", StringComparison.Ordinal)
                ? $"Deployment/{space}/{name[..name.LastIndexOf('-')]}"
            : $"{kind}/{space}/{name}";
    }

    /// <summary>The names of those that have all their pods, and should have any.</summary>
    public static async Task<IReadOnlyList<string>> ListReadyAsync(
        ApiClient api,
        CancellationToken cancellationToken
    ) =>
        [
            .. (await ListAsync(api, cancellationToken))
                .Where(workload => workload.Desired > 0 && workload.Ready >= workload.Desired)
                .Select(workload => workload.Name),
        ];

    /// <param name="space">Null for all namespaces.</param>
    public static async Task<IReadOnlyList<Workload>> ListAsync(
        ApiClient api,
        CancellationToken cancellationToken,
        string? space = null
    )
    {
        var lists = await Task.WhenAll(
            Types.Select(type =>
                new ObjectList(api, type, space).SelectAsync(content => Of(type, content), cancellationToken)
            )
        );
        return [.. lists.SelectMany(list => list)];
    }
}
