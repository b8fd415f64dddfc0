using Dr.Findings;
using Dr.Recovery.Running;

namespace Dr.LiveCluster.Rebuild;

/// <summary>Begins the <see cref="WebhookExemption"/>.</summary>
public sealed class SuspendWebhooksAction(string name, IRebuiltCluster cluster) : IStepAction
{
    // Each API server learns of the change through a watch.
    private static readonly TimeSpan s_propagation = TimeSpan.FromSeconds(2);

    public string Name => name;

    public bool RerunOnResume => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        using var api = await cluster.ConnectAsync(context, cancellationToken);
        var exemption = new WebhookExemption(api);
        var webhooks = await exemption.ListAsync(cancellationToken);
        if (webhooks.Count == 0 || !exemption.IsSupported)
        {
            return StepOutcome.Of(
                webhooks.Count == 0 ? "no webhook can block it" : "NOT exempt: that needs Kubernetes 1.28"
            );
        }

        var spaces = await exemption.BeginAsync(webhooks, cluster.BootstrapGroup, cancellationToken);
        await Task.Delay(s_propagation, api.Clock, cancellationToken);
        var names = webhooks.Select(hook => hook.Configuration).Distinct().ToList();
        return StepOutcome.Of(
            string.Join(", ", names),
            [
                .. names.Select(name => new Finding(
                    Severity.Notice,
                    Codes.Kubeadm.WebhookSuspended,
                    name,
                    $"during the restore, {name} was not called for Dr, the nodes and the control plane, nor for the controllers and pods in {string.Join(", ", spaces)}",
                    "if it must check or change the pods in those namespaces, restart them"
                )),
            ]
        );
    }
}
