using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.LiveCluster.Workloads;

/// <summary>Reads from a workload's status whether its pods have its current spec. Pure.</summary>
public static class Rollouts
{
    /// <returns>Null if the rollout is complete, or the workload is scaled to 0.</returns>
    public static string? ProblemOf(Workload workload, JsonObject content)
    {
        var updated = Number("status", "updatedReplicas") + Number("status", "updatedNumberScheduled");
        var expected = workload.Desired - Number("spec", "updateStrategy", "rollingUpdate", "partition");
        // Such a workload keeps its old pods until the user acts.
        var isManual =
            content.IsTrueAt("spec", "paused") || content.TextAt("spec", "updateStrategy", "type") == "OnDelete";
        return (long?)content.At("spec", "replicas") == 0 ? null
            : Number("status", "observedGeneration") < Number("metadata", "generation")
                ? "its controller has not processed the current spec"
            : !isManual && updated < expected ? $"{updated} of {expected} pods have the current spec"
            // A Deployment starts new pods before it stops the old ones.
            : !isManual && Number("status", "replicas") > workload.Desired ? "pods of an earlier spec are still running"
            : workload.Ready < workload.Desired
                ? $"its controller counts {workload.Ready} of {workload.Desired} pods as ready"
            : null;

        long Number(params string[] path) => (long?)content.At(path) ?? 0;
    }
}
