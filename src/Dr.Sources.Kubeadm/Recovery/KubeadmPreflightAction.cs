using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.LiveCluster.Nodes;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Kubeadm.Planning;

namespace Dr.Sources.Kubeadm.Recovery;

/// <summary>Refuses machines that cannot become nodes, and records which ones already are.</summary>
internal sealed class KubeadmPreflightAction(KubeadmSession session, RestoreSetup setup) : IStepAction
{
    private static readonly TimeSpan s_apiTimeout = TimeSpan.FromSeconds(5);

    public string Name => KubeadmSteps.Preflight;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var plan = context.Plan;
        await HostClaim.RefuseOthersAsync(session.Hosts, plan, cancellationToken);
        var preflight = new KubeadmPreflight(session.Hosts, plan.Inventory, session)
        {
            Setup = setup.For(plan),
            RestoresSnapshot = plan.Origin.Replaced is null,
        };
        var (findings, joined) = await preflight.RunAsync(KubeadmSteps.NodesOf(plan), cancellationToken);
        new PreflightReport(findings).RefuseCritical();
        return StepOutcome.With(
            $"the machines can run Kubernetes {session.Material.Cluster.KubernetesVersion}",
            joined with
            {
                LaterNodes = await FindLaterNodesAsync(plan, joined, cancellationToken),
            },
            findings
        );
    }

    private async Task<IReadOnlyList<string>> FindLaterNodesAsync(
        RestorePlan plan,
        JoinedHosts joined,
        CancellationToken cancellationToken
    )
    {
        var known = session
            .Material.Cluster.Nodes.Select(node => node.Name)
            .Concat(plan.Inventory.Hosts.Select(host => host.Name));
        foreach (
            var host in KubeadmSteps
                .NodesOf(plan)
                .Where(host => KubeadmSteps.IsControlPlane(host) && joined.Hosts.Contains(host.Name))
        )
        {
            using var timeout = new CancellationTokenSource(s_apiTimeout, session.Clock);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
            try
            {
                using var api = await session.ConnectAsync(host, either.Token);
                return
                [
                    .. (await api.ListAsync(ApiTypes.Nodes, node => ClusterNode.Of(node).Name, either.Token)).Except(
                        known
                    ),
                ];
            }
            catch (Exception exception)
                when (exception is DrException or OperationCanceledException
                    && !cancellationToken.IsCancellationRequested
                )
            {
                // A broken API server may be the reason for the rollback.
            }
        }

        return [];
    }
}
