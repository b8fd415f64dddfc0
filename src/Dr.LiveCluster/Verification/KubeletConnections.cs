using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.LiveCluster.Verification;

/// <summary>Checks the connections that <c>kubectl logs</c> and <c>kubectl exec</c> need: from the API server to each kubelet.</summary>
internal sealed class KubeletConnections(ApiClient api)
{
    // A kubelet needs a moment to load a new certificate, and to reach the API server for its authorization.
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(20);

    /// <returns>A finding for each node that cannot be reached.</returns>
    public async Task<IReadOnlyList<Finding>> CheckAsync(
        IReadOnlyList<string> nodes,
        CancellationToken cancellationToken
    )
    {
        var findings = await Task.WhenAll(
            nodes.Select(node =>
                new Poll(api.Clock, s_timeout).UntilAsync(
                    () => CheckAsync(node, cancellationToken),
                    finding => finding is null,
                    cancellationToken
                )
            )
        );
        return [.. findings.OfType<Finding>()];
    }

    private async Task<Finding?> CheckAsync(string node, CancellationToken cancellationToken)
    {
        var path = $"{ApiPath.Of(new ObjectName(ApiTypes.Nodes, null, node))}/proxy/healthz";
        try
        {
            await api.AnswerAsync(
                ApiRequest.Get($"reach the kubelet of {node}", path) with
                {
                    OutageTimeout = TimeSpan.Zero,
                },
                cancellationToken
            );
            return null;
        }
        catch (ClusterException exception)
        {
            return new Finding(
                Severity.Critical,
                Codes.Kubeadm.KubeletUnreachable,
                node,
                $"`kubectl logs` and `kubectl exec` fail on {node}: {exception.Message}",
                "check port 10250 of that machine, and approve its serving certificate if `kubectl get csr` shows one as Pending"
            );
        }
    }
}
