using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Wording;
using Dr.Json;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>A pod that does nothing but make a kubelet mount a claim. It has no privileges and no token.</summary>
internal sealed class HelperPod(ApiClient api, ObjectName name, string claim)
{
    private static readonly TimeSpan s_removal = TimeSpan.FromMinutes(5);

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
        var content = Content(await nodes.FindImageAsync(), nodes.Allowed, nodes.PreferredFor(snapshot));
        await api.CreateAsync(name.Type, name.Namespace, DrJson.ToBytes(content), ApiWrite.Plain, cancellationToken);
        var reported = "";
        var pod = await new Poll(api.Clock, timeout).UntilAsync(
            () => api.FindAsync(name, cancellationToken),
            IsFinal,
            cancellationToken
        );
        return pod is not null && ClusterPod.Of(pod) is { IsRunning: true } running
            ? running
            : throw new TimeoutException(await LastWarningAsync(cancellationToken) ?? StateOf(pod));

        bool IsFinal(JsonObject? found)
        {
            var isPending = found.TextAt("status", "phase") == "Pending";
            if (isPending && StateOf(found) is var state && state != reported)
            {
                report(reported = state);
            }

            return !isPending;
        }
    }

    /// <summary>Returns when the kubelet has unmounted the volume.</summary>
    /// <exception cref="DrException">The pod does not end.</exception>
    public async Task RemoveAsync(CancellationToken cancellationToken)
    {
        await RequestRemovalAsync(cancellationToken);
        if (
            await new Poll(api.Clock, s_removal).UntilAsync(
                () => api.FindAsync(name, cancellationToken),
                found => found is null,
                cancellationToken
            )
            is not null
        )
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

    // Only events say why a volume is not provisioned or not mounted. A temporary claim has the name of its pod.
    private async Task<string?> LastWarningAsync(CancellationToken cancellationToken)
    {
        var path = ApiPath.With(
            ApiPath.Of(new ResourceType("", "v1", "Event", "events", true), name.Namespace),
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

    private object Content(string image, IReadOnlyList<string>? allowed, JsonObject? preferred)
    {
        var size = new { Cpu = "100m", Memory = "32Mi" };
        return new
        {
            ApiVersion = "v1",
            Kind = "Pod",
            Metadata = new { name.Name },
            Spec = new
            {
                RestartPolicy = "Never",
                AutomountServiceAccountToken = false,
                TerminationGracePeriodSeconds = 1,
                // Other tainted nodes, such as control planes, may not run the driver.
                Tolerations = preferred
                    .ListAt("spec", "taints")
                    .Select(taint => taint.TextAt("key")!)
                    .Where(key => !key.StartsWith("node.kubernetes.io/", StringComparison.Ordinal))
                    .Select(key => new { Key = key, Operator = "Exists" }),
                Affinity = new
                {
                    NodeAffinity = new
                    {
                        RequiredDuringSchedulingIgnoredDuringExecution = allowed is null
                            ? null
                            : new { NodeSelectorTerms = allowed.Select(OnNode) },
                        PreferredDuringSchedulingIgnoredDuringExecution = preferred is null
                            ? null
                            : new[]
                            {
                                new { Weight = 100, Preference = OnNode(preferred.TextAt("metadata", "name")!) },
                            },
                    },
                },
                SecurityContext = new
                {
                    RunAsNonRoot = true,
                    RunAsUser = 65534,
                    SeccompProfile = new { Type = "RuntimeDefault" },
                },
                Volumes = new[] { new { Name = "data", PersistentVolumeClaim = new { ClaimName = claim } } },
                Containers = new[]
                {
                    new
                    {
                        Name = "hold",
                        Image = image,
                        ImagePullPolicy = "IfNotPresent",
                        VolumeMounts = new[] { new { Name = "data", MountPath = "/data" } },
                        // A namespace with a quota may require them.
                        Resources = new { Limits = size, Requests = size with { Cpu = "1m" } },
                        SecurityContext = new
                        {
                            AllowPrivilegeEscalation = false,
                            Capabilities = new { Drop = (string[])["ALL"] },
                        },
                    },
                },
            },
        };
    }
}
