using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.LiveCluster.Workloads;
using Dr.Recovery;

namespace Dr.LiveCluster.Rebuild;

/// <summary>
/// The cluster's DNS pods that have kept running during a restore. They are ready, but answer from the lost state until they retry
/// their watches, so a restored Service does not resolve.
/// </summary>
internal static class StaleDnsPods
{
    /// <summary>Deletes them, so that their controller creates new ones. A resumed run keeps those.</summary>
    public static async Task DeleteAsync(
        ApiClient api,
        RestorePlan plan,
        ExpectedCluster expected,
        CancellationToken cancellationToken
    )
    {
        // Replacing a control plane restores no state.
        if (plan.Origin.Replaced is not null)
        {
            return;
        }

        // kubeadm, RKE2 and k3s all give CoreDNS this label.
        var pods = await api.ListPodsAsync(
            ApiCalls.KubeSystem,
            ("labelSelector", "k8s-app=kube-dns"),
            cancellationToken
        );
        foreach (var pod in pods.OfType<JsonObject>().Where(IsStale))
        {
            await api.DeleteAsync(ObjectName.Of(ApiTypes.Pods, pod), cancellationToken);
        }

        bool IsStale(JsonObject pod) =>
            PodState.Of(pod) is { Owner: not null, Node: { } node }
            && !expected.NewNodes.Contains(node)
            && pod.TimeAt("metadata", "creationTimestamp") < plan.PlannedAt;
    }
}
