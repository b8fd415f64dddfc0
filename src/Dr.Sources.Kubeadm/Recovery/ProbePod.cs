using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Json;
using Dr.Modules.Workloads;
using Dr.Recovery;
using Dr.Sources.Kubeadm.Model;
using Dr.Sources.Kubeadm.Planning;

namespace Dr.Sources.Kubeadm.Recovery;

/// <summary>Runs a new pod that resolves the Service <c>kubernetes</c> through the cluster's DNS and connects to it.</summary>
internal sealed class ProbePod(KubeadmSession session, ApiClient api)
{
    private const int MaxNodes = 10;

    private const string Script = """
        for attempt in $(seq 20); do output=$(nc -w 3 "$0" 443 </dev/null 2>&1) && exit 0; sleep 2; done
        echo "cannot resolve or reach $0: $output"; exit 1
        """;

    // kube-proxy and CoreDNS need a moment to learn of the new endpoints.
    private static readonly TimeSpan s_networkTimeout = TimeSpan.FromSeconds(90);

    private string Service =>
        $"kubernetes.default.svc.{session.Material.Cluster.ClusterConfiguration.TextAt("networking", "dnsDomain") ?? "cluster.local"}";

    private bool HasTools => session.Settings.ProbeImage is not null;

    public async Task<(ProbeResult Result, Finding? Finding)> RunAsync(
        RunId run,
        IReadOnlyList<string> readyNodes,
        CancellationToken cancellationToken
    )
    {
        List<string> nodes = HasTools
            ? []
            : [.. readyNodes.Intersect(session.Inventory.Hosts.Select(host => host.Name)).Take(MaxNodes)];
        var image =
            session.Settings.ProbeImage
            ?? (
                nodes is [var first, ..]
                    ? await PodNetworkProbe.FindImageAsync(session.Hosts[first], cancellationToken)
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
                    "set kubeadm.probeImage in the inventory to an image with sh and nc"
                )
            );
        }

        var name = new ObjectName(CoreApi.Pods, CoreApi.KubeSystem, $"dr-probe-{run}".ToLowerInvariant());
        var problem = await TryAsync(name, image, nodes, cancellationToken);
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

    private async Task<string?> TryAsync(
        ObjectName name,
        string image,
        IReadOnlyList<string> nodes,
        CancellationToken cancellationToken
    )
    {
        await api.DeleteAsync(name, cancellationToken);
        try
        {
            await api.CreateAsync(
                CoreApi.Pods,
                name.Namespace,
                DrJson.ToBytes(Pod(name, image, nodes)),
                ApiWrite.Plain,
                cancellationToken
            );
            var pod = await new Poll(session.Clock, session.Settings.ReadyTimeout).UntilAsync(
                () => api.FindAsync(name, cancellationToken),
                found =>
                    found is null || PodState.Of(found).IsEnding || (!HasTools && PodState.Of(found).Problem is null),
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
            await api.DeleteAsync(name, cancellationToken);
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
        new Poll(session.Clock, s_networkTimeout).UntilAsync(
            () => PodNetworkProbe.RunAsync(session.Hosts[pod.Node!], pod.Uid!, Service, cancellationToken),
            problem => problem is null,
            cancellationToken
        );

    // The pod meets the restricted Pod Security Standard, and has no token.
    private object Pod(ObjectName name, string image, IReadOnlyList<string> nodes) =>
        new
        {
            ApiVersion = "v1",
            Kind = "Pod",
            Metadata = new { name.Name },
            Spec = new
            {
                RestartPolicy = "Never",
                AutomountServiceAccountToken = false,
                Tolerations = new[] { new { Operator = "Exists", Effect = "NoSchedule" } },
                Affinity = nodes.Count == 0
                    ? null
                    : new
                    {
                        NodeAffinity = new
                        {
                            RequiredDuringSchedulingIgnoredDuringExecution = new
                            {
                                NodeSelectorTerms = nodes.Select(OnNode),
                            },
                        },
                    },
                SecurityContext = new
                {
                    RunAsNonRoot = true,
                    RunAsUser = 65534,
                    SeccompProfile = new { Type = "RuntimeDefault" },
                },
                Containers = new[] { Container(image) },
            },
        };

    private object Container(string image) =>
        new
        {
            Name = "probe",
            Image = image,
            ImagePullPolicy = "IfNotPresent",
            Command = HasTools ? new[] { "sh", "-c", Script, Service } : null,
            TerminationMessagePolicy = "FallbackToLogsOnError",
            SecurityContext = new { AllowPrivilegeEscalation = false, Capabilities = new { Drop = (string[])["ALL"] } },
        };

    private static object OnNode(string node) =>
        new
        {
            MatchFields = new[]
            {
                new
                {
                    Key = "metadata.name",
                    Operator = "In",
                    Values = new[] { node },
                },
            },
        };
}
