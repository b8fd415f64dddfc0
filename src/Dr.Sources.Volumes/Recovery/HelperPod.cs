using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Wording;
using Dr.LiveCluster.Workloads;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>A pod that does nothing but make a kubelet mount a claim.</summary>
internal sealed class HelperPod(ApiClient api, ObjectName name, string claim)
{
    private static readonly TimeSpan s_removal = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(500);

    public string Name => $"{name.Namespace}/{name.Name}";

    /// <param name="report">Receives what the pod is waiting for.</param>
    /// <exception cref="TimeoutException">It is not running in time. The message says why.</exception>
    public async Task<ClusterPod> StartAsync(
        FillNodes nodes,
        VolumeSnapshot snapshot,
        TimeSpan timeout,
        Action<string> report,
        CancellationToken cancellationToken
    )
    {
        await RemoveAsync(cancellationToken);
        var preferred = nodes.PreferredFor(snapshot);
        var helper = new TemporaryPod(name, "hold", await nodes.FindImageAsync())
        {
            Claim = claim,
            Nodes = nodes.Allowed,
            PreferredNode = preferred.TextAt("metadata", "name"),
            // Other tainted nodes, such as control planes, may not run the driver.
            Tolerations = preferred
                .ListAt("spec", "taints")
                .Select(taint => taint.TextAt("key")!)
                .Where(key => !key.StartsWith("node.kubernetes.io/", StringComparison.Ordinal))
                .Select(key => new { Key = key, Operator = "Exists" }),
        };
        var poll = new Poll(api.Clock, timeout, s_pause) { Progress = report };
        var pod = await helper.RunAsync(api, poll, IsFinal, cancellationToken);
        return pod is not null && ClusterPod.Of(pod) is { IsRunning: true } running
            ? running
            : throw new TimeoutException(await LastWarningAsync(cancellationToken) ?? StateOf(pod));

        bool IsFinal(JsonObject? found)
        {
            var isPending = found.TextAt("status", "phase") == "Pending";
            if (isPending)
            {
                poll.Report(StateOf(found));
            }

            return !isPending;
        }
    }

    /// <summary>Returns when the kubelet has unmounted the volume.</summary>
    /// <exception cref="DrException">The pod does not end.</exception>
    public async Task RemoveAsync(CancellationToken cancellationToken)
    {
        await RequestRemovalAsync(cancellationToken);
        var poll = new Poll(api.Clock, s_removal, s_pause);
        if (!await poll.UntilAsync(async () => await api.FindAsync(name, cancellationToken) is null, cancellationToken))
        {
            throw new DrException(
                ErrorCode.Failed,
                $"the helper pod {Name} did not end within {HumanText.Duration(s_removal)}",
                "check its node; if that is lost, delete the pod with --force; then resume the run"
            );
        }
    }

    public Task RequestRemovalAsync(CancellationToken cancellationToken) =>
        api.DeleteAsync(name, cancellationToken, isGraceful: true);

    private static string StateOf(JsonObject? pod) =>
        pod is null
            ? "it was deleted"
            : pod.Condition("PodScheduled").TextAt("message")
                ?? pod.ListAt("status", "containerStatuses").FirstOrDefault().TextAt("state", "waiting", "reason")
                ?? pod.TextAt("status", "message")
                ?? $"it is {pod.TextAt("status", "phase")}";

    // Only events say why a volume is not provisioned or not mounted. A temporary claim has the name of its pod.
    private async Task<string?> LastWarningAsync(CancellationToken cancellationToken)
    {
        var path = ApiPath.With(
            ApiPath.Of(ApiTypes.Events, name.Namespace),
            ("fieldSelector", $"involvedObject.name={name.Name}")
        );
        return (await api.GetJsonAsync("list events", path, cancellationToken))
            .ListAt("items")
            .Where(item =>
                item.TextAt("reason")
                    is "ExternalProvisioning"
                        or "ProvisioningFailed"
                        or "FailedAttachVolume"
                        or "FailedMount"
            )
            .MaxBy(item => item.TextAt("lastTimestamp"), StringComparer.Ordinal)
            .TextAt("message");
    }
}
