using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubeadm.Model;

namespace Dr.Sources.Kubeadm.Recovery;

/// <summary>What the verification needs to know of a pod.</summary>
/// <param name="Owner">See <see cref="Workload.OwnerOf"/>.</param>
/// <param name="IsEnding">It has terminated, or is being deleted.</param>
/// <param name="StartedAt">When the oldest of its running containers started.</param>
/// <param name="Problem">Why it is not ready; null if its status says that it is.</param>
/// <param name="IsStuck">Waiting will not help: it cannot be scheduled, or its image may not be pulled.</param>
internal sealed record PodState(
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

    public static PodState Of(JsonObject pod)
    {
        var containers = pod.ListAt("status", "initContainerStatuses")
            .Concat(pod.ListAt("status", "containerStatuses"))
            .ToList();
        var unscheduled =
            pod.Condition("PodScheduled") is { } scheduled && scheduled.TextAt("status") == "False" ? scheduled : null;
        var cause =
            unscheduled
            ?? containers
                .Select(container => container.At("state", "waiting"))
                .FirstOrDefault(waiting => waiting is not null)
            ?? pod.Condition("Ready");
        var reason = string.Join(
            ": ",
            new[] { cause.TextAt("reason"), cause.TextAt("message") }
                .OfType<string>()
                .DefaultIfEmpty(pod.TextAt("status", "phase") ?? "Pending")
        );
        return new PodState(
            pod.TextAt("metadata", "namespace")!,
            pod.TextAt("metadata", "name")!,
            pod.TextAt("spec", "nodeName"),
            Workload.OwnerOf(pod),
            pod.At("metadata", "deletionTimestamp") is not null
                || pod.TextAt("status", "phase") is "Succeeded" or "Failed",
            containers.Min(container => Heartbeats.TimeOf(container.TextAt("state", "running", "startedAt"))),
            pod.Condition("Ready").TextAt("status") == "True" ? null : reason,
            unscheduled is not null || cause.TextAt("reason") == "ErrImageNeverPull"
        )
        {
            Uid = pod.TextAt("metadata", "uid"),
        };
    }
}
