using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.LiveCluster.Rebuild;
using Dr.Recovery.Running;
using Dr.Runs;

namespace Dr.LiveCluster.Verification;

/// <summary>Verifies that the cluster works for its users: nodes, control plane, kubelets, workloads, Secrets, DNS and Services.</summary>
public sealed class VerifyClusterAction(string name, IRebuiltCluster cluster) : IStepAction
{
    public string Name => name;

    public string Phase => Phases.Verify;

    public bool RerunOnResume => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        using var api = await cluster.ConnectAsync(context, cancellationToken);
        var health = await AwaitAsync(api, context, cancellationToken);
        var (secrets, unreadable) = await CountSecretsAsync(api, cancellationToken);
        var readyNodes = health.Nodes.Where(node => node.Problem is null).Select(node => node.Name).ToList();
        var unreachable = await new KubeletConnections(api).CheckAsync(readyNodes, cancellationToken);
        var (probe, probeFinding) = await new ProbePod(cluster, api).RunAsync(
            context.Plan,
            readyNodes,
            cancellationToken
        );
        var volumes = await UnrestoredVolumes.ListAsync(cluster, api, context, cancellationToken);
        var observation = new ClusterObservation(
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
            [
                .. health.Findings(cluster.Advice.ReadLog),
                .. unreachable,
                .. new[] { unreadable, probeFinding }.OfType<Finding>(),
                .. volumes,
            ]
        );
    }

    private async Task<ClusterHealth> AwaitAsync(
        ApiClient api,
        StepContext context,
        CancellationToken cancellationToken
    )
    {
        var reader = new HealthReader(api, context.Plan, cluster.Expect(context), null);
        var poll = new Poll(api.Clock, cluster.ReadyTimeout) { Progress = context.Report };
        var stuck = new Poll(api.Clock, HealthReader.Settle);
        return await poll.UntilAsync(() => reader.ReadAsync(cancellationToken), IsFinal, cancellationToken);

        bool IsFinal(ClusterHealth health)
        {
            poll.Report(Describe(health));
            if (!health.IsStuck)
            {
                stuck.Restart();
            }

            return health.IsReady || stuck.IsOver;
        }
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
                    await new ObjectList(api, ApiTypes.Secrets, accept: ApiRequest.MetadataList).SelectAsync(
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
