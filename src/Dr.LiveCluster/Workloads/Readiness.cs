namespace Dr.LiveCluster.Workloads;

/// <summary>Whether a node, pod or workload is ready.</summary>
/// <param name="Problem">Null if it is ready.</param>
/// <param name="IsStuck">Waiting will not help.</param>
public sealed record Readiness(string Name, string? Problem, bool IsStuck = false)
{
    /// <summary>Counts the pods themselves, because the status of a workload may be stale after a restore. Pure.</summary>
    /// <param name="pods">Those of the workload, each with a problem if its own status may be stale.</param>
    /// <param name="blocked">Why its controller cannot create pods; null if that is not known.</param>
    public static Readiness Of(Workload workload, IReadOnlyList<PodState> pods, string? blocked)
    {
        var failing = pods.Where(pod => pod.Problem is not null).ToList();
        var ready = pods.Count - failing.Count;
        var summary = ready < workload.Desired ? $"{ready} of {workload.Desired} pods are ready" : workload.Rollout;
        string?[] reasons =
        [
            summary,
            failing is [var first, ..] ? $"{first.Name}: {first.Problem}" : null,
            pods.Count < workload.Desired || workload.Rollout is not null ? workload.Failure ?? blocked : null,
        ];
        return summary is null
            ? new(workload.Name, null)
            : new(
                workload.Name,
                string.Join("; ", reasons.OfType<string>()),
                failing.Count > 0 && failing.TrueForAll(pod => pod.IsStuck)
            );
    }
}
