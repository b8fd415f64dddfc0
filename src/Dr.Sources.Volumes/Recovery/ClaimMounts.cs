using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Volumes.Capture;
using Dr.Sources.Volumes.Cluster;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Mounts the existing claims of a rollback. Its steps share one helper pod for each, so that no volume is attached twice.</summary>
internal sealed class ClaimMounts(ApiClient api, StepContext context, TargetNodes nodes)
{
    public static ObjectName NameOf(RunId run, string claim) =>
        new(ApiTypes.Pods, ClaimName.Of(claim).Namespace, HelperPod.NameOf(HeldClaims.HelperPrefix, $"{run} {claim}"));

    public static bool IsHelperOf(RunId run, ClusterPod pod) =>
        pod.Claims is [var claim] && pod.Name.Split('/')[1] == NameOf(run, claim).Name;

    public HelperPod PodOf(string claim) => new(api, NameOf(context.Plan.Run, claim));

    /// <param name="node">The preferred one; null for none.</param>
    /// <exception cref="TimeoutException">It is not mounted in time.</exception>
    public async Task<ClusterPod> MountAsync(
        string claim,
        JsonObject? node,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var pod = PodOf(claim);
        if (await pod.FindRunningAsync(cancellationToken) is { } running)
        {
            return running;
        }

        // Most volumes can be attached to one node only. During a rolling update, a new pod may wait for it on another.
        var users = await ClusterStorage.ReadUsersAsync(api, claim, null, cancellationToken);
        var attached = MountedCopy.InOrder(users, null).FirstOrDefault()?.Node;
        node = attached is null
            ? node
            : await api.FindAsync(new ObjectName(ApiTypes.Nodes, null, attached), cancellationToken);
        var description = pod.Describe(ClaimName.Of(claim).Name, await nodes.FindImageAsync(), node) with
        {
            Nodes = attached is null ? nodes.Allowed : [attached],
        };
        return await pod.StartAsync(
            description,
            timeout,
            state => context.Report($"{claim}: {state}"),
            cancellationToken
        );
    }
}
