using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.Sources.Kubernetes.Planning;

/// <summary>What an image name stood for when a container started. A tag may stand for other code later.</summary>
/// <param name="Image">As the pod's spec names it.</param>
/// <param name="SeenAt">The last time at which its pod is known to have existed.</param>
public sealed record ImageRun(string Image, string Digest, DateTimeOffset StartedAt, DateTimeOffset SeenAt)
{
    /// <param name="id">The <c>imageID</c> of a container, which may begin with any repository that has the image.</param>
    public static string DigestOf(string id) => id.Split('@', '/')[^1];

    /// <summary>Those of the containers that have started.</summary>
    public static IEnumerable<ImageRun> In(JsonObject pod, DateTimeOffset seenAt) =>
        from container in pod.ListAt("spec", "initContainers").Concat(pod.ListAt("spec", "containers"))
        join status in pod.ListAt("status", "initContainerStatuses").Concat(pod.ListAt("status", "containerStatuses"))
            on container.TextAt("name") equals status.TextAt("name")
        let state = status.At("state", "running")
            ?? status.At("state", "terminated")
            ?? status.At("lastState", "terminated")
        let startedAt = state.TimeAt("startedAt")
        where startedAt is not null && status.TextAt("imageID") is [_, ..]
        select new ImageRun(container.TextAt("image")!, DigestOf(status.TextAt("imageID")!), startedAt.Value, seenAt);

    /// <summary>Joins the consecutive runs of one digest, such as those of a CronJob.</summary>
    public static List<ImageRun> Merge(IEnumerable<ImageRun> runs)
    {
        var merged = new List<ImageRun>();
        foreach (var run in runs.OrderBy(run => run.Image, StringComparer.Ordinal).ThenBy(run => run.StartedAt))
        {
            if (merged is not [.., var last] || last.Image != run.Image || last.Digest != run.Digest)
            {
                merged.Add(run);
            }
            else if (run.SeenAt > last.SeenAt)
            {
                merged[^1] = last with { SeenAt = run.SeenAt };
            }
        }
        return merged;
    }
}
