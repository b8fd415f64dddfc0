using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.LiveCluster.Nodes;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Kubeadm.Planning;

namespace Dr.Sources.Kubeadm.Recovery;

/// <summary>Writes the manifests of the API server, the controller manager, the scheduler and the other static pods.</summary>
internal sealed class ControlPlaneAction(KubeadmSession session) : IStepAction
{
    // kubeadm writes the same manifests each time, so the kubelet does not restart pods that already run.
    private const string Script = "phase control-plane all";

    // With a stacked etcd, the start of the member has started the kubelet.
    private const string ExternalScript = $"""
        {KubeadmShell.StartKubelet}
        {Script}
        """;

    public string Name => KubeadmSteps.ControlPlane;

    public string Phase => Phases.StartCluster;

    public bool RerunOnResume => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        if (
            context
                .Step.After.SelectMany(step => context.Ended[step].Findings)
                .FirstOrDefault(finding => finding.IsDamage) is
            { } damage
        )
        {
            throw new IntegrityException($"the API servers were not started: {damage.Message}", damage.Hint);
        }

        if (context.Before is { } done && !done.Findings.Any(finding => finding.IsDegrading))
        {
            return done;
        }

        var entry = session.Inventory.Host(context.Step.Host!);
        try
        {
            // why not on a machine that was a node before: it still has its own
            var kept = await new FilePlacement(session.Hosts, context).AddAsync(
                JoinedHosts.Include(context, entry.Name) ? [] : session.Configuration.NodeOf(entry).StaticPods,
                cancellationToken
            );
            await session
                .Hosts[entry.Name]
                .RunKubeadmAsync(
                    "start the control plane",
                    KubeadmShell.Script(
                        KubeadmSession.FolderOn(entry),
                        session.Settings.ExternalEtcd ? ExternalScript : Script
                    ),
                    cancellationToken
                );
            return StepOutcome.Of("manifests written", kept);
        }
        catch (HostException exception)
        {
            return StepOutcome.Of("not started", KubeadmSession.NodeFailed(context.Plan, entry.Name, exception));
        }
    }
}
