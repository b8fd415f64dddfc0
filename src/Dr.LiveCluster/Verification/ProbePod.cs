using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.LiveCluster.Rebuild;
using Dr.LiveCluster.Workloads;
using Dr.Recovery;

namespace Dr.LiveCluster.Verification;

/// <summary>Runs a new pod that resolves the Service <c>kubernetes</c> through the cluster's DNS and connects to it.</summary>
internal sealed class ProbePod(IRebuiltCluster cluster, ApiClient api)
{
    private const int MaxNodes = 10;

    private const string Script = """
        for attempt in $(seq 20); do output=$(nc -w 3 "$0" 443 </dev/null 2>&1) && exit 0; sleep 2; done
        echo "cannot resolve or reach $0: $output"; exit 1
        """;

    // kube-proxy and CoreDNS need a moment to learn of the new endpoints.
    private static readonly TimeSpan s_networkTimeout = TimeSpan.FromSeconds(90);

    private string Service => $"kubernetes.default.svc.{cluster.DnsDomain}";

    private bool HasTools => cluster.ProbeImage is not null;

    public async Task<(ProbeResult Result, Finding? Finding)> RunAsync(
        RestorePlan plan,
        IReadOnlyList<string> readyNodes,
        CancellationToken cancellationToken
    )
    {
        List<string> nodes = HasTools
            ? []
            : [.. readyNodes.Intersect(plan.Inventory.Hosts.Select(host => host.Name)).Take(MaxNodes)];
        var image =
            cluster.ProbeImage
            ?? (
                nodes is [var first, ..]
                    ? await PodNetworkProbe.FindImageAsync(cluster.Hosts[first], cancellationToken)
                    : ""
            );
        if (image.Length == 0)
        {
            return (
                ProbeResult.NotChecked,
                new Finding(
                    Severity.Warning,
                    Codes.Kubeadm.ProbeNotChecked,
                    "probe",
                    "scheduling, DNS and Services were not checked: no ready machine of the inventory has a pause image",
                    $"set {cluster.Advice.Section}.probeImage in the inventory to an image with sh and nc"
                )
            );
        }

        var name = new ObjectName(ApiTypes.Pods, ApiCalls.KubeSystem, $"dr-probe-{plan.Run}".ToLowerInvariant());
        var pod = new TemporaryPod(name, "probe", image)
        {
            Nodes = nodes.Count == 0 ? null : nodes,
            Tolerations = [new { Operator = "Exists", Effect = "NoSchedule" }],
            Command = HasTools ? ["sh", "-c", Script, Service] : null,
        };
        var problem = await TryAsync(pod, cancellationToken);
        return problem is null
            ? (ProbeResult.Passed, null)
            : (
                ProbeResult.Failed,
                new Finding(
                    Severity.Critical,
                    Codes.Kubeadm.ProbeFailed,
                    "probe",
                    $"a new pod with the image {image} failed: {problem}",
                    "check the network plugin, kube-proxy and CoreDNS: `kubectl get pods -A`"
                )
            );
    }

    private async Task<string?> TryAsync(TemporaryPod probe, CancellationToken cancellationToken)
    {
        await api.DeleteAsync(probe.Name, cancellationToken);
        try
        {
            var pod = await probe.RunAsync(
                api,
                new(api.Clock, cluster.ReadyTimeout),
                found => PodState.Of(found).IsEnding || (!HasTools && PodState.Of(found).Problem is null),
                cancellationToken
            );
            return pod is null ? "it was deleted"
                : HasTools ? ResultOf(pod)
                : PodState.Of(pod).Problem ?? await ProbeFromNodeAsync(PodState.Of(pod), cancellationToken);
        }
        catch (ClusterException exception)
            when (exception.Kind is ClusterErrorKind.Forbidden or ClusterErrorKind.Invalid or ClusterErrorKind.Other)
        {
            return exception.Message;
        }
        finally
        {
            await api.DeleteAsync(probe.Name, cancellationToken);
        }
    }

    private static string? ResultOf(JsonObject pod) =>
        pod.TextAt("status", "phase") == "Succeeded"
            ? null
            : pod.ListAt("status", "containerStatuses")
                .FirstOrDefault()
                .TextAt("state", "terminated", "message")
                ?.Trim()
                ?? PodState.Of(pod).Problem
                ?? "it did not finish";

    private Task<string?> ProbeFromNodeAsync(PodState pod, CancellationToken cancellationToken) =>
        new Poll(api.Clock, s_networkTimeout).UntilAsync(
            () => PodNetworkProbe.RunAsync(cluster.Hosts[pod.Node!], pod.Uid!, Service, cancellationToken),
            problem => problem is null,
            cancellationToken
        );
}
