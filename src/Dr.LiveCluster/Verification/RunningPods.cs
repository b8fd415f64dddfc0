using Dr.Infrastructure.KubernetesApi;
using Dr.LiveCluster.Workloads;

namespace Dr.LiveCluster.Verification;

/// <summary>
/// Asks the kubelets of surviving nodes which pods they run. A pod that was deleted after the snapshot has its old, ready status
/// again until its kubelet notices it.
/// </summary>
internal sealed class RunningPods(ApiClient api)
{
    private static readonly TimeSpan s_outageTimeout = TimeSpan.FromSeconds(2);

    private readonly HashSet<string?> _confirmed = [];
    private readonly HashSet<string?> _unavailableNodes = [];

    /// <summary>
    /// Returns the pods, with a problem for each candidate that no earlier call has confirmed. A kubelet updates the status before it
    /// starts the containers, so only a status that was read after the confirmation is current.
    /// </summary>
    /// <param name="isCandidate">Whether its status may be the snapshot's.</param>
    public async Task<IReadOnlyList<PodState>> CheckAsync(
        IReadOnlyList<PodState> pods,
        Func<PodState, bool> isCandidate,
        CancellationToken cancellationToken
    )
    {
        var unconfirmed = pods.Where(pod =>
                pod is { Problem: null, IsEnding: false }
                && isCandidate(pod)
                && !_confirmed.Contains(pod.Uid)
                && !_unavailableNodes.Contains(pod.Node)
            )
            .ToHashSet();
        foreach (var node in unconfirmed.Select(pod => pod.Node!).Distinct())
        {
            await QueryAsync(node, cancellationToken);
        }

        return
        [
            .. pods.Select(pod =>
                unconfirmed.Contains(pod) ? pod with { Problem = "its kubelet does not run it" } : pod
            ),
        ];
    }

    private async Task QueryAsync(string node, CancellationToken cancellationToken)
    {
        var path = $"{ApiPath.Of(new ObjectName(ApiTypes.Nodes, null, node))}/proxy/runningpods/";
        try
        {
            var running = await api.AskAsync(
                ApiRequest.Get($"list the pods that run on {node}", path) with
                {
                    OutageTimeout = s_outageTimeout,
                },
                cancellationToken
            );
            _confirmed.UnionWith(running.ListAt("items").Select(pod => pod.TextAt("metadata", "uid")));
        }
        catch (ClusterException)
        {
            // The kubelet may have its debugging handlers disabled. The status is then the only evidence.
            _unavailableNodes.Add(node);
        }
    }
}
