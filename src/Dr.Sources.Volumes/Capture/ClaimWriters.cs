using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Volumes.Cluster;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Finds out from a claim's workloads whether any of them can have written to it. A pod that was created and deleted by hand leaves no trace.</summary>
internal static class ClaimWriters
{
    private static readonly ResourceType[] s_types =
    [
        ApiTypes.Pods,
        ApiTypes.StatefulSets,
        ApiTypes.Deployments,
        ApiTypes.ReplicaSets,
        ApiTypes.DaemonSets,
        ApiTypes.CronJobs,
        ApiTypes.Jobs,
    ];

    /// <returns>
    /// A digest that changes when a workload that may write to the claim runs. Null if one may be running, or if Dr cannot know its
    /// writers: no workload names the claim, machines outside the cluster may mount it, or the account may not list workloads.
    /// </returns>
    public static async Task<string?> FindIdleDigestAsync(
        ApiClient api,
        ClusterVolume volume,
        JsonObject? claim,
        IReadOnlyList<string> ownPods,
        CancellationToken cancellationToken
    )
    {
        if (claim is null || volume.IsShared)
        {
            return null;
        }

        var name = ObjectName.Of(ApiTypes.Claims, claim);
        var isNamed = false;
        // A restore into the claim changes its annotations.
        List<string> marks = [$"{volume.Uid} {claim.At("metadata", "annotations")?.ToJsonString()}"];
        try
        {
            foreach (var type in s_types)
            {
                foreach (
                    var item in await new ObjectList(api, type, name.Namespace).SelectAsync(
                        item => item,
                        cancellationToken
                    )
                )
                {
                    var writes = ownPods.Contains($"{name.Namespace}/{item.TextAt("metadata", "name")}")
                        ? null
                        : Writes(item, name.Name);
                    if (writes == true && !IsAtRest(type, item, name.Name))
                    {
                        return null;
                    }

                    isNamed |= writes is not null && type != ApiTypes.Pods;
                    marks.AddRange(
                        writes == true
                            ?
                            [
                                $"{item.TextAt("metadata", "uid")} {item.At("metadata", "generation")} {item.TextAt("status", "lastScheduleTime")}",
                            ]
                            : []
                    );
                }
            }
        }
        catch (ClusterException exception)
            when (exception.Kind is ClusterErrorKind.Forbidden or ClusterErrorKind.NotFound)
        {
            return null;
        }

        return isNamed
            ? Convert.ToHexStringLower(
                SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', marks.Order(StringComparer.Ordinal))))
            )
            : null;
    }

    /// <returns>Null if it does not use the claim.</returns>
    private static bool? Writes(JsonObject item, string claim)
    {
        var pod = item.At("spec", "jobTemplate", "spec", "template") ?? item.At("spec", "template") ?? item;
        var volumes = pod.ListAt("spec", "volumes")
            .Where(volume => volume.TextAt("persistentVolumeClaim", "claimName") == claim)
            .ToList();
        var mounts = pod.ListAt("spec", "containers")
            .Concat(pod.ListAt("spec", "initContainers"))
            .SelectMany(container => container.ListAt("volumeMounts"));
        return ClaimWorkloads.OrdinalOf(item, claim) is not null ? true
            : volumes.Count == 0 ? null
            : volumes.Exists(volume =>
                (bool?)volume.At("persistentVolumeClaim", "readOnly") != true
                && mounts.Any(mount =>
                    mount.TextAt("name") == volume.TextAt("name") && (bool?)mount.At("readOnly") != true
                )
            );
    }

    // Each run of a cron job changes its last schedule time, or leaves a job.
    private static bool IsAtRest(ResourceType type, JsonObject item, string claim) =>
        type == ApiTypes.Pods ? item.TextAt("status", "phase") is "Succeeded" or "Failed"
        : type == ApiTypes.Jobs
            ? item.Condition("Complete").TextAt("status") == "True"
                || item.Condition("Failed").TextAt("status") == "True"
        : type == ApiTypes.CronJobs || ClaimWorkloads.IsScaledDown(item, claim);
}
