using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Recovery.Running;

namespace Dr.LiveCluster.Rebuild;

/// <summary>Ends the <see cref="WebhookExemption"/>, and reports the webhooks that are still down.</summary>
public sealed class RestoreWebhooksAction(string name, IRebuiltCluster cluster) : IStepAction
{
    public string Name => name;

    public bool RerunOnResume => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        using var api = await cluster.ConnectAsync(context, cancellationToken);
        var exemption = new WebhookExemption(api);
        await exemption.EndAsync(cancellationToken);
        var findings = new List<Finding>();
        foreach (
            var hook in (await exemption.ListAsync(cancellationToken))
                .Where(hook => hook.Service is not null)
                .DistinctBy(hook => hook with { Name = "" })
        )
        {
            if (!await IsServedAsync(api, hook, cancellationToken))
            {
                findings.Add(
                    new Finding(
                        Severity.Warning,
                        Codes.Kubeadm.WebhookDown,
                        hook.Configuration,
                        $"the webhook {hook.Name} rejects every request that it matches: its Service {hook.Namespace}/{hook.Service} has no ready endpoint",
                        $"read `kubectl -n {hook.Namespace} describe pods`, fix the cause, and resume the run"
                    )
                );
            }
        }

        return StepOutcome.Of("no request is exempt", findings);
    }

    private static async Task<bool> IsServedAsync(ApiClient api, Webhook hook, CancellationToken cancellationToken)
    {
        var service = await api.FindAsync(
            new ObjectName(ApiTypes.Services, hook.Namespace, hook.Service!),
            cancellationToken
        );
        var path = ApiPath.With(
            ApiPath.Of(ApiTypes.EndpointSlices, hook.Namespace),
            ("labelSelector", $"kubernetes.io/service-name={hook.Service}")
        );
        var slices = await api.GetJsonAsync($"list the endpoints of {hook.Service}", path, cancellationToken);
        return service.TextAt("spec", "type") == "ExternalName"
            || slices
                .ListAt("items")
                .SelectMany(slice => slice.ListAt("endpoints"))
                .Any(endpoint => (bool?)endpoint.At("conditions", "ready") != false);
    }
}
