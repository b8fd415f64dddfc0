using Dr.Infrastructure.KubernetesApi;
using Dr.LiveCluster.Rebuild;
using Dr.LiveCluster.Workloads;
using Dr.Recovery;

namespace Dr.LiveCluster.Verification;

/// <summary>Reads what is ready in a rebuilt cluster.</summary>
/// <param name="space">Of the workloads; null for all namespaces.</param>
public sealed class HealthReader(ApiClient api, RestorePlan plan, ExpectedCluster expected, string? space)
{
    /// <summary>The scheduler retries a pod within 10 seconds after the nodes have changed.</summary>
    internal static readonly TimeSpan Settle = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(2);

    private readonly RunningPods _running = new(api);

    /// <param name="isEarly">While it holds, the time does not run.</param>
    /// <returns>The last state of the workloads that were ready at the backup.</returns>
    public async Task<IReadOnlyList<Readiness>> AwaitWorkloadsAsync(
        Func<bool> isEarly,
        CancellationToken cancellationToken
    )
    {
        var poll = new Poll(api.Clock, expected.ReadyTimeout, s_pause);
        var stuck = new Poll(api.Clock, Settle);
        return (await poll.UntilAsync(() => ReadAsync(cancellationToken), IsFinal, cancellationToken)).Workloads;

        bool IsFinal(ClusterHealth health)
        {
            var waiting = health.Workloads.Where(workload => workload.Problem is not null).ToList();
            if (isEarly())
            {
                poll.Restart();
            }

            // A pod cannot be scheduled until its node is ready.
            if (
                isEarly()
                || waiting.Exists(workload => !workload.IsStuck)
                || health.Nodes.Any(node => node.Problem is not null)
            )
            {
                stuck.Restart();
            }

            return waiting.Count == 0 || stuck.IsOver;
        }
    }

    internal async Task<ClusterHealth> ReadAsync(CancellationToken cancellationToken)
    {
        var nodes = await api.ListAsync(
            ApiTypes.Nodes,
            node =>
                (
                    node.TextAt("metadata", "name")!,
                    node.Condition("Ready") is var ready && ready.TextAt("status") == "True"
                        ? null
                        : ObjectMessages.Filter(ready.TextAt("message")) ?? "it has not reported its status"
                ),
            cancellationToken
        );
        var heartbeats = await Heartbeats.ReadAsync(api, plan, cancellationToken);
        var pods = await _running.CheckAsync(
            await new ObjectList(api, ApiTypes.Pods, space).SelectAsync(PodState.Of, cancellationToken),
            pod =>
                expected.Workloads.Contains(pod.Owner)
                && pod.Node is { } node
                && heartbeats.Contains(node)
                && !expected.NewNodes.Contains(node)
                && !(pod.StartedAt >= expected.RestartedAfter),
            cancellationToken
        );
        return new ClusterHealth(
            expected,
            nodes.ToDictionary(),
            heartbeats,
            pods,
            await Workload.ListAsync(api, cancellationToken, space)
        )
        {
            Blocked = await BlockedWorkloads.ReadAsync(api, space, expected.RestartedAfter, cancellationToken),
        };
    }
}
