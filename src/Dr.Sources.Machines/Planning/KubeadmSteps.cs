using Dr.Infrastructure.Topology;
using Dr.Recovery;

namespace Dr.Sources.Machines.Planning;

/// <summary>The steps that turn restored etcd members into a kubeadm cluster.</summary>
public static class KubeadmSteps
{
    public const string Preflight = "kubeadm/preflight";
    public const string Tools = "kubeadm/tools";
    public const string Prepare = "kubeadm/prepare";
    public const string ControlPlane = "kubeadm/control-plane";
    public const string ApiServers = "kubeadm/api-servers";
    public const string Reconfigure = "kubeadm/reconfigure";
    public const string Join = "kubeadm/join";
    public const string RemoveNodes = "kubeadm/remove-nodes";
    public const string Verify = "kubeadm/verify";

    private const string ReadOnly = "nothing to undo: it only reads";
    private const string RestoreAgain = "restore the point again";

    /// <summary>The hosts that the run sets up: all nodes, or only the control planes that it replaces.</summary>
    public static IReadOnlyList<HostEntry> NodesOf(RestorePlan plan) =>
        plan.Origin.Replaced is { } replaced
            ? [.. replaced.Split(',').Distinct().Select(plan.Inventory.Host)]
            : NodesOf(plan.Inventory);

    public static IReadOnlyList<HostEntry> NodesOf(Inventory inventory) =>
        [.. inventory.Hosts.Where(host => IsControlPlane(host) || host.Roles.Contains(RoleNames.Worker))];

    public static bool IsControlPlane(HostEntry host) => host.Roles.Contains(RoleNames.Master);

    /// <summary>Where a control plane keeps the tool that restores the snapshot, until the run releases the host.</summary>
    public static string RestorerOn(HostEntry host) => $"{host.Directory}/.dr/etcdutl";

    public static IReadOnlyList<RestoreStep> For(RestorePlan plan)
    {
        var nodes = NodesOf(plan);
        var planes = nodes.Where(IsControlPlane).ToList();
        // A joining member gets its data from the others.
        var restoring = plan.Origin.Replaced is null ? planes : [];
        return
        [
            new RestoreStep(Preflight, "check kubeadm, the kubelet and the endpoint", [], ReadOnly).HoldingUp(
                PlanBarrier.Checked
            ),
            .. restoring.Select(host =>
                RestoreStep
                    .On(host.Name, Tools, "install etcdutl for this run", [], $"remove {RestorerOn(host)}")
                    .Needing(PlanBarrier.Claimed)
                    .HoldingUp(PlanBarrier.Staged)
            ),
            .. planes.Select(host =>
                RestoreStep
                    .On(
                        host.Name,
                        Prepare,
                        "write keys, certificates and kubeconfigs",
                        [Preflight],
                        $"on a new machine `kubeadm reset`; files that were replaced are kept as FILE.before-{plan.Run}"
                    )
                    .Needing(PlanBarrier.Fenced, PlanBarrier.FilesPlaced)
                    .HoldingUp(PlanBarrier.HostsPrepared)
            ),
            .. planes.Select(host =>
                RestoreStep
                    .On(
                        host.Name,
                        ControlPlane,
                        "start the control plane",
                        [RestoreStep.IdOn(host.Name, Prepare)],
                        $"move kube-*.yaml out of /etc/kubernetes/manifests on {host.Name}"
                    )
                    .Needing(PlanBarrier.StateRestored)
            ),
            new RestoreStep(ApiServers, "wait for the API servers", Each(ControlPlane, planes), ReadOnly).HoldingUp(
                PlanBarrier.ApiReady
            ),
            new(Reconfigure, "record the new endpoint and data directory", [ApiServers], RestoreAgain),
            .. nodes.Select(host =>
                RestoreStep
                    .On(host.Name, Join, "join the node", [Reconfigure], $"`kubectl delete node {host.Name}`")
                    .HoldingUp(PlanBarrier.NodesReplaced)
            ),
            new RestoreStep(
                RemoveNodes,
                "remove nodes that no longer exist",
                [Reconfigure],
                "restart the kubelet of such a node"
            )
                .Needing(PlanBarrier.ReadyToReschedule)
                .HoldingUp(PlanBarrier.NodesReplaced),
            new RestoreStep(
                Verify,
                "verify that the cluster works",
                [RemoveNodes, .. Each(Join, nodes)],
                "delete the pod dr-probe-* in kube-system, if it is there"
            )
                .Needing(PlanBarrier.WorkloadsCanStart)
                .HoldingUp(PlanBarrier.Finished),
        ];
    }

    private static List<string> Each(string action, IEnumerable<HostEntry> hosts) =>
        [.. hosts.Select(host => RestoreStep.IdOn(host.Name, action))];
}
