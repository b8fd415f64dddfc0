using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.LiveCluster.Workloads;

/// <summary>What the verification of a restore needs to know of a pod.</summary>
/// <param name="Owner">See <see cref="Workload.OwnerOf"/>.</param>
/// <param name="IsEnding">It has terminated, or is being deleted.</param>
/// <param name="StartedAt">When the oldest of its running containers started.</param>
/// <param name="Problem">Why it is not ready; null if its status says that it is.</param>
/// <param name="IsStuck">Waiting will not help: it cannot be scheduled, or its image may not be pulled.</param>
public sealed record PodState(
    string Namespace,
    string Name,
    string? Node,
    string? Owner,
    bool IsEnding,
    DateTimeOffset? StartedAt,
    string? Problem,
    bool IsStuck
)
{
    public string? Uid { get; init; }

    public static PodState Of(JsonObject pod) =>
        new(
            pod.TextAt("metadata", "namespace")!,
            pod.TextAt("metadata", "name")!,
            pod.TextAt("spec", "nodeName"),
            Workload.OwnerOf(pod),
            pod.At("metadata", "deletionTimestamp") is not null
                || pod.TextAt("status", "phase") is "Succeeded" or "Failed",
            PodProblem.ContainersOf(pod).Min(container => container.TimeAt("state", "running", "startedAt")),
            PodProblem.Of(pod),
            PodProblem.IsStuck(pod)
        )
        {
            Uid = pod.TextAt("metadata", "uid"),
        };
}
