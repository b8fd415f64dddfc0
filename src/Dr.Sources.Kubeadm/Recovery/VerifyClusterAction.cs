using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Workloads;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Kubeadm.Model;
using Dr.Sources.Kubeadm.Planning;

namespace Dr.Sources.Kubeadm.Recovery;

/// <summary>Verifies that the cluster works for its users: nodes, control plane, kubelets, workloads, Secrets, DNS and Services.</summary>
internal sealed class VerifyClusterAction(KubeadmSession session) : IStepAction
{
    private const string MetadataOnly = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1";

    // The preflight refuses machines whose clocks differ by more.
    private static readonly TimeSpan s_clockSkew = TimeSpan.FromSeconds(5);

    // The scheduler retries a pod within 10 seconds after the nodes have changed.
    private static readonly TimeSpan s_settle = TimeSpan.FromSeconds(20);

    public string Name => KubeadmSteps.Verify;

    public bool RerunOnResume => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        using var api = await session.ConnectAsync(context, cancellationToken);
        var health = await AwaitAsync(api, context, cancellationToken);
        var (secrets, unreadable) = await CountSecretsAsync(api, cancellationToken);
        var readyNodes = health.Nodes.Where(node => node.Problem is null).Select(node => node.Name).ToList();
        var unreachable = await new KubeletConnections(session, api).CheckAsync(readyNodes, cancellationToken);
        var (probe, probeFinding) = await new ProbePod(session, api).RunAsync(
            context.Plan.Run,
            readyNodes,
            cancellationToken
        );
        var volumes = await UnrestoredVolumes.ListAsync(api, context, cancellationToken);
        var observation = new KubeadmObservation(
            ClusterHealth.Count(health.ControlPlanePods),
            ClusterHealth.Count(health.Nodes),
            ClusterHealth.Count(health.Workloads),
            secrets,
            probe,
            [.. volumes.Select(volume => volume.Subject)]
        )
        {
            Kubelets = new ReadyCount(readyNodes.Count - unreachable.Count, readyNodes.Count),
        };
        return StepOutcome.With(
            Describe(health),
            observation,
            [.. health.Findings, .. unreachable, .. new[] { unreadable, probeFinding }.OfType<Finding>(), .. volumes]
        );
    }

    private async Task<ClusterHealth> AwaitAsync(
        ApiClient api,
        StepContext context,
        CancellationToken cancellationToken
    )
    {
        var (expected, running) = (Expect(context), new RunningPods(api));
        var (changed, reported) = (session.Clock.GetTimestamp(), "");
        return await new Poll(session.Clock, session.Settings.ReadyTimeout).UntilAsync(
            () => ReadAsync(api, context.Plan, expected, running, cancellationToken),
            IsFinal,
            cancellationToken
        );

        bool IsFinal(ClusterHealth health)
        {
            if (Describe(health) is var text && text != reported)
            {
                context.Report(reported = text);
            }

            changed = health.IsStuck ? changed : session.Clock.GetTimestamp();
            return health.IsReady || session.Clock.GetElapsedTime(changed) > s_settle;
        }
    }

    private ExpectedCluster Expect(StepContext context)
    {
        var (plan, nodes) = (context.Plan, KubeadmSteps.NodesOf(context.Plan));
        return new ExpectedCluster(
            [.. nodes.Select(host => host.Name)],
            [.. nodes.Where(KubeadmSteps.IsControlPlane).Select(host => host.Name)],
            plan.Origin.Replaced is null ? session.Material.Cluster.ReadyWorkloads : [],
            [.. nodes.Select(host => host.Name).Where(name => !JoinedHosts.Include(context, name))],
            plan.PlannedAt - s_clockSkew,
            ChecksAllNodes: plan.Origin.Replaced is null
        )
        {
            Components = [.. session.Material.Files.Components],
        };
    }

    private static async Task<ClusterHealth> ReadAsync(
        ApiClient api,
        RestorePlan plan,
        ExpectedCluster expected,
        RunningPods running,
        CancellationToken cancellationToken
    )
    {
        var nodes = await api.ListAsync(
            CoreApi.Nodes,
            node =>
                (
                    node.TextAt("metadata", "name")!,
                    node.Condition("Ready") is var ready && ready.TextAt("status") == "True"
                        ? null
                        : ready.TextAt("message") ?? "it has not reported its status"
                ),
            cancellationToken
        );
        var heartbeats = await Heartbeats.ReadAsync(api, plan, cancellationToken);
        var pods = await running.CheckAsync(
            await api.ListAsync(CoreApi.Pods, PodState.Of, cancellationToken),
            pod =>
                expected.Workloads.Contains(pod.Owner)
                && pod.Node is { } node
                && heartbeats.Contains(node)
                && !expected.NewNodes.Contains(node)
                && !(pod.StartedAt >= expected.RestartedAfter),
            cancellationToken
        );
        return new ClusterHealth(
            expected,
            nodes.ToDictionary(),
            heartbeats,
            pods,
            await api.ListWorkloadsAsync(cancellationToken)
        )
        {
            Blocked = await BlockedWorkloads.ReadAsync(api, null, expected.RestartedAfter, cancellationToken),
        };
    }

    // The API server decrypts every Secret for this list, and sends none of the values.
    private static async Task<(int? Count, Finding? Finding)> CountSecretsAsync(
        ApiClient api,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return (
                (
                    await new ObjectList(api, CoreApi.Secrets, accept: MetadataOnly).SelectAsync(
                        _ => true,
                        cancellationToken
                    )
                ).Count,
                null
            );
        }
        catch (ClusterException exception)
        {
            return (
                null,
                new Finding(
                    Severity.Critical,
                    Codes.Kubeadm.SecretsUnreadable,
                    "secrets",
                    exception.Message,
                    "check the EncryptionConfiguration of the API servers, and the KMS if it names one"
                )
            );
        }
    }

    private static string Describe(ClusterHealth health) =>
        $"{ClusterHealth.Count(health.Nodes)} nodes, {ClusterHealth.Count(health.ControlPlanePods)} control-plane pods and {ClusterHealth.Count(health.Workloads)} workloads ready";
}
