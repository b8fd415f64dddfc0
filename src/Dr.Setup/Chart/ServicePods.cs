using System.Text.Json.Nodes;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.Setup.Chart;

/// <summary>The pods of a release's service. They are deleted to restart it, because GitOps would revert a change to the Deployment.</summary>
internal sealed class ServicePods(ApiClient api, HelmRelease release)
{
    // Longer than their grace period.
    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(3);

    public async Task RestartAsync(CancellationToken cancellationToken)
    {
        foreach (var pod in await ListAsync(cancellationToken))
        {
            await api.DeleteAsync(
                new(ApiTypes.Pods, release.Namespace, pod.TextAt("metadata", "name")!),
                cancellationToken,
                isGraceful: true
            );
        }
    }

    /// <summary>Only while the Secret lacks dr.yaml, for which the next pods then wait.</summary>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        if (await IsStoppedAsync())
        {
            return;
        }

        await RestartAsync(cancellationToken);
        if (!await new Poll(api.Clock, s_timeout).UntilAsync(IsStoppedAsync, cancellationToken))
        {
            throw new DrException(
                ErrorCode.Failed,
                $"will not create new keys: a pod of {release.Service} still runs",
                $"read `kubectl -n {release.Namespace} get pods`"
            );
        }

        async Task<bool> IsStoppedAsync() =>
            (await ListAsync(cancellationToken)).All(pod => pod.TextAt("status", "phase") != "Running");
    }

    /// <summary>Waits until one is ready.</summary>
    /// <returns>Why none is; null if one is.</returns>
    public async Task<DrException?> AwaitReadyAsync(CancellationToken cancellationToken)
    {
        var pods = await new Poll(api.Clock, s_timeout).UntilAsync(
            () => ListAsync(cancellationToken),
            found => found.Any(IsReady),
            cancellationToken
        );
        var unscheduled = pods.Select(pod => pod.Condition("PodScheduled").TextAt("message"))
            .FirstOrDefault(message => message is not null);
        return pods.Any(IsReady)
            ? null
            : new DrException(
                ErrorCode.Failed,
                $"the service of {release} does not run{(unscheduled is null ? "" : $": {unscheduled}")}",
                $"read `kubectl -n {release.Namespace} describe pod -l app={release.Service}`; if its volume is lost, set the value `persistence.enabled` to false, and upgrade the release"
            );
    }

    private static bool IsReady(JsonNode? pod) =>
        pod.At("metadata", "deletionTimestamp") is null && pod.Condition("Ready").TextAt("status") == "True";

    private Task<IList<JsonNode?>> ListAsync(CancellationToken cancellationToken) =>
        api.ListPodsAsync(release.Namespace, ("labelSelector", $"app={release.Service}"), cancellationToken);
}
