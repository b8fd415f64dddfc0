using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Wording;
using Dr.LiveCluster.Workloads;

namespace Dr.Sources.Volumes.Cluster;

/// <summary>A pod that does nothing but make a kubelet mount a claim.</summary>
internal sealed class HelperPod(ApiClient api, ObjectName name)
{
    private static readonly TimeSpan s_removal = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(500);

    public string Name => $"{name.Namespace}/{name.Name}";

    /// <summary>A valid name that is the same for the same text.</summary>
    public static string NameOf(string prefix, string text) =>
        prefix + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..12];

    /// <summary>Only events say why a volume is not provisioned or not mounted.</summary>
    /// <param name="about">A pod or a claim. A temporary claim has the name of its pod.</param>
    /// <returns>Null if there is no such event.</returns>
    public static async Task<string?> LastWarningAsync(
        ApiClient api,
        ObjectName about,
        CancellationToken cancellationToken
    )
    {
        var path = ApiPath.With(
            ApiPath.Of(ApiTypes.Events, about.Namespace),
            ("fieldSelector", $"involvedObject.name={about.Name}")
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
            .OrderByDescending(item => item.TextAt("lastTimestamp"), StringComparer.Ordinal)
            .Select(item => ObjectMessages.Filter(item.TextAt("message")))
            .FirstOrDefault();
    }

    /// <param name="node">The one that it prefers; null for none.</param>
    public TemporaryPod Describe(string claim, string image, JsonObject? node) =>
        new(name, "hold", image)
        {
            Claim = claim,
            PreferredNode = node.TextAt("metadata", "name"),
            // Other tainted nodes, such as control planes, may not run the driver.
            Tolerations = NodeRules
                .OwnTaintsOf(node)
                .Select(taint => new { Key = taint.TextAt("key"), Operator = "Exists" }),
        };

    /// <param name="report">Receives what the pod is waiting for.</param>
    /// <exception cref="TimeoutException">It is not running in time. The message says why.</exception>
    public async Task<ClusterPod> StartAsync(
        TemporaryPod description,
        TimeSpan timeout,
        Action<string>? report,
        CancellationToken cancellationToken
    )
    {
        await RemoveAsync(cancellationToken);
        var poll = new Poll(api.Clock, timeout, s_pause) { Progress = report };
        var pod = await description.RunAsync(api, poll, IsFinal, cancellationToken);
        return pod is not null && ClusterPod.Of(pod) is { IsRunning: true } running
            ? running
            : throw new TimeoutException(await LastWarningAsync(api, name, cancellationToken) ?? StateOf(pod));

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

    /// <returns>Null unless it runs, and is not being deleted.</returns>
    public async Task<ClusterPod?> FindRunningAsync(CancellationToken cancellationToken) =>
        await api.FindAsync(name, cancellationToken) is { } pod
        && ClusterPod.Of(pod) is { IsRunning: true, IsEnding: false } running
            ? running
            : null;

    /// <summary>Returns when the kubelet has unmounted the volume.</summary>
    /// <exception cref="HostException">The pod does not end.</exception>
    public async Task RemoveAsync(CancellationToken cancellationToken)
    {
        await RequestRemovalAsync(cancellationToken);
        var poll = new Poll(api.Clock, s_removal, s_pause);
        if (!await poll.UntilAsync(async () => await api.FindAsync(name, cancellationToken) is null, cancellationToken))
        {
            throw new HostException(
                $"the helper pod {Name} did not end within {HumanText.Duration(s_removal)}",
                "check its node; if that is lost, delete the pod with --force"
            );
        }
    }

    public Task RequestRemovalAsync(CancellationToken cancellationToken) =>
        api.DeleteAsync(name, cancellationToken, isGraceful: true);

    private static string StateOf(JsonObject? pod) =>
        pod is null
            ? "it was deleted"
            : ObjectMessages.Filter(pod.Condition("PodScheduled").TextAt("message"))
                ?? pod.ListAt("status", "containerStatuses").FirstOrDefault().TextAt("state", "waiting", "reason")
                ?? ObjectMessages.Filter(pod.TextAt("status", "message"))
                ?? $"it is {pod.TextAt("status", "phase")}";
}
