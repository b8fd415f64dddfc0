using Dr.Recovery.Running;
using Dr.Sources.Kubeadm.Planning;

namespace Dr.Sources.Kubeadm.Recovery;

/// <summary>Stops a control plane before its external etcd is rolled back. A stacked etcd is stopped together with its control plane.</summary>
internal sealed class StopControlPlaneAction(KubeadmSession session) : IStepAction
{
    public string Name => KubeadmSteps.Stop;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var entry = session.Inventory.Host(context.Step.Host!);
        await new StaticPodMember(session.Hosts[entry.Name]).StopAsync(
            KubeadmSession.FolderOn(entry),
            cancellationToken
        );
        return StepOutcome.Of("stopped");
    }
}
