using Dr.Modules.Restores;
using Dr.Recovery.Running;
using Dr.Sources.Kubeadm.Planning;

namespace Dr.Sources.Kubeadm.Recovery;

/// <summary>Refuses machines that cannot become nodes, and records which ones already are.</summary>
internal sealed class KubeadmPreflightAction(KubeadmSession session) : IStepAction
{
    public string Name => KubeadmSteps.Preflight;

    public bool RerunOnResume => false;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var plan = context.Plan;
        await HostClaim.RefuseOthersAsync(session.Hosts, plan, cancellationToken);
        var preflight = new KubeadmPreflight(session.Hosts, plan.Inventory, session)
        {
            Accepted = plan.Accepted,
            InPlace = plan.InPlace,
            IsRehearsal = plan.IsRehearsal,
            RestoresSnapshot = plan.Origin.Replaced is null,
        };
        var (findings, joined) = await preflight.RunAsync(KubeadmSteps.NodesOf(plan), cancellationToken);
        new PreflightReport(findings).RefuseCritical();
        return StepOutcome.With(
            $"the machines can run Kubernetes {session.Material.Cluster.KubernetesVersion}",
            joined,
            findings
        );
    }
}
