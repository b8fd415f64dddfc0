using Dr.Infrastructure.KubernetesApi;
using Dr.Recovery;

namespace Dr.LiveCluster.Rebuild;

/// <summary>Finds the nodes whose kubelet is running. Node objects do not show this: they come from the snapshot, and stay Ready for minutes.</summary>
public static class Heartbeats
{
    /// <summary>A kubelet renews its Lease every 10 seconds. This is Kubernetes' own grace period for a node.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(50);

    public static async Task<IReadOnlySet<string>> ReadAsync(
        ApiClient api,
        RestorePlan plan,
        CancellationToken cancellationToken
    )
    {
        var leases = await new ObjectList(api, ApiTypes.Leases, "kube-node-lease").SelectAsync(
            lease => (Node: lease.TextAt("metadata", "name")!, Renewed: lease.TimeAt("spec", "renewTime")),
            cancellationToken
        );
        var oldest = api.Clock.GetUtcNow() - Grace;
        return leases
            .Where(lease => lease.Renewed > oldest && lease.Renewed > plan.PlannedAt)
            .Select(lease => lease.Node)
            .ToHashSet();
    }
}
