using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.LiveCluster.Workloads;

/// <summary>Says why a pod is not ready, from its status. Pure.</summary>
internal static class PodProblem
{
    // The message of any other reason may quote a command, the environment, or the output of a container or a hook.
    private static readonly string[] s_quotable =
    [
        "ErrImagePull",
        "ErrImageNeverPull",
        "ImagePullBackOff",
        "InvalidImageName",
        "CreateContainerConfigError",
    ];

    /// <returns>Null if its status says that it is ready.</returns>
    public static string? Of(JsonObject pod) =>
        pod.Condition("Ready").TextAt("status") == "True"
            ? IsOutdated(pod)
                ? "its kubelet has not applied the current spec"
                : null
            : Unscheduled(pod)
                ?? pod.TextAt("status", "reason")
                ?? ContainersOf(pod).Select(Failure).FirstOrDefault(failure => failure is not null)
                ?? ContainersOf(pod).Select(Delay).FirstOrDefault(delay => delay is not null)
                ?? WithMessage(pod.Condition("Ready"))
                ?? pod.TextAt("status", "phase")
                ?? "Pending";

    /// <summary>Whether it cannot be scheduled, or its image may not be pulled.</summary>
    public static bool IsStuck(JsonObject pod) =>
        Unscheduled(pod) is not null
        || ContainersOf(pod).Any(container => container.TextAt("state", "waiting", "reason") == "ErrImageNeverPull");

    public static IEnumerable<JsonNode?> ContainersOf(JsonObject pod) =>
        pod.ListAt("status", "initContainerStatuses").Concat(pod.ListAt("status", "containerStatuses"));

    // Older kubelets do not report a generation.
    private static bool IsOutdated(JsonObject pod) =>
        (long?)pod.At("status", "observedGeneration") < (long?)pod.At("metadata", "generation");

    private static string? Unscheduled(JsonObject pod) =>
        pod.Condition("PodScheduled") is { } scheduled && scheduled.TextAt("status") == "False"
            ? WithMessage(scheduled) ?? "Unschedulable"
            : null;

    private static string? Failure(JsonNode? container) =>
        container.TextAt("state", "waiting", "reason") switch
        {
            null => container.At("state", "terminated") is { } ended && (long?)ended.At("exitCode") != 0
                ? Exit(container, ended)
                : null,
            "ContainerCreating" or "PodInitializing" => null,
            var reason when s_quotable.Contains(reason) => WithMessage(container.At("state", "waiting")),
            var reason => container.At("lastState", "terminated") is { } last
                ? $"{reason}: {Exit(container, last)}"
                : $"{reason}: the container {container.TextAt("name")} cannot start",
        };

    private static string? Delay(JsonNode? container) =>
        container.At("state", "running") is null || container.IsTrueAt("ready")
            ? container.TextAt("state", "waiting", "reason")
        : container!.Parent!.GetPropertyName() == "initContainerStatuses"
            ? $"the init container {container.TextAt("name")} is still running"
        : $"the container {container.TextAt("name")} is running, but has not passed its {((bool?)container.At("started") == false ? "startup" : "readiness")} probe";

    private static string Exit(JsonNode? container, JsonNode ended) =>
        $"the container {container.TextAt("name")} ended with exit code {ended.At("exitCode")}"
        + (ended.TextAt("reason") is { } reason and not "Error" ? $" ({reason})" : "");

    private static string? WithMessage(JsonNode? cause) =>
        ObjectMessages.Filter(
            cause.TextAt("message") is { } message && cause.TextAt("reason") is { } reason
                ? $"{reason}: {message}"
                : cause.TextAt("reason") ?? cause.TextAt("message")
        );
}
