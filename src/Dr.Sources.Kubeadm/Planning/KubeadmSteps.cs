using Dr.Modules.Topology;
using Dr.Recovery;

namespace Dr.Sources.Kubeadm.Planning;

/// <summary>The steps that turn restored etcd members into a kubeadm cluster.</summary>
public static class KubeadmSteps
{
    public const string Preflight = "kubeadm/preflight";
    public const string Tools = "kubeadm/tools";
    public const string Isolate = "kubeadm/isolate";
    public const string Stop = "kubeadm/stop";
    public const string EtcdCertificates = "kubeadm/etcd-certificates";
    public const string Prepare = "kubeadm/prepare";
    public const string ControlPlane = "kubeadm/control-plane";
    public const string ApiServers = "kubeadm/api-servers";
    public const string SuspendWebhooks = "kubeadm/suspend-webhooks";
    public const string Reconfigure = "kubeadm/reconfigure";
    public const string Join = "kubeadm/join";
    public const string RemoveNodes = "kubeadm/remove-nodes";
    public const string Verify = "kubeadm/verify";
    public const string RestoreWebhooks = "kubeadm/restore-webhooks";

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

    public static IReadOnlyList<RestoreStep> For(RestorePlan plan) =>
        [
            new RestoreStep(Preflight, "check kubeadm, the kubelet and the endpoint", [], ReadOnly).BeforeBarriers(
                PlanBarrier.Checked
            ),
            .. plan.Kind.IsIsolated ? ForIsolation(plan) : [],
            .. plan.Inventory.RequiredKubeadm.ExternalEtcd ? ForExternalEtcd(plan) : ForStackedEtcd(plan),
            .. ForControlPlanes(plan),
            .. ForCluster(plan),
        ];

    private static IEnumerable<RestoreStep> ForIsolation(RestorePlan plan) =>
        from host in NodesOf(plan)
        select RestoreStep
            .On(
                host.Name,
                Isolate,
                "block traffic that leaves the rehearsal",
                [],
                "`systemctl disable --now dr-rehearsal`"
            )
            .AfterBarriers(PlanBarrier.Claimed)
            .BeforeBarriers(PlanBarrier.Staged, PlanBarrier.HostsPrepared);

    // A joining member gets its data from the others.
    private static IEnumerable<RestoreStep> ForStackedEtcd(RestorePlan plan) =>
        from host in NodesOf(plan)
        where IsControlPlane(host) && plan.Origin.Replaced is null
        select RestoreStep
            .On(host.Name, Tools, "install etcdutl for this run", [], $"remove {RestorerOn(host)}")
            .AfterBarriers(PlanBarrier.Claimed)
            .BeforeBarriers(PlanBarrier.Staged);

    private static IEnumerable<RestoreStep> ForExternalEtcd(RestorePlan plan) =>
        [
            .. from host in NodesOf(plan)
            where IsControlPlane(host) && plan.Kind.StopsOldCluster
            select RestoreStep
                .On(
                    host.Name,
                    Stop,
                    "stop the control plane",
                    [],
                    $"move the manifests in {host.Directory}/.dr/stopped-manifests back, and start the kubelet"
                )
                .AfterBarriers(PlanBarrier.Claimed, PlanBarrier.Staged)
                .BeforeBarriers(PlanBarrier.ServicesStopped),
            .. from member in plan.Inventory.RequiredEtcd.Members
            where plan.Inventory.RequiredEtcd.IssuesCertificates
            select RestoreStep
                .On(
                    member.Host,
                    EtcdCertificates,
                    "issue the certificates that etcd lacks",
                    [],
                    "remove the files that the step names"
                )
                .AfterBarriers(PlanBarrier.Fenced, PlanBarrier.FilesPlaced)
                .BeforeBarriers(PlanBarrier.HostsPrepared),
        ];

    private static IEnumerable<RestoreStep> ForControlPlanes(RestorePlan plan)
    {
        var planes = NodesOf(plan).Where(IsControlPlane).ToList();
        return
        [
            .. planes.Select(host =>
                RestoreStep
                    .On(
                        host.Name,
                        Prepare,
                        "write keys, certificates and kubeconfigs",
                        [Preflight],
                        $"on a new machine `kubeadm reset`; files that were replaced are kept as FILE.before-{plan.Run}"
                    )
                    .AfterBarriers(PlanBarrier.Fenced, PlanBarrier.FilesPlaced)
                    .BeforeBarriers(PlanBarrier.HostsPrepared)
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
                    .AfterBarriers(PlanBarrier.StateRestored)
            ),
            new RestoreStep(
                ApiServers,
                "wait for the API servers",
                Each(ControlPlane, planes),
                ReadOnly
            ).BeforeBarriers(PlanBarrier.ApiReady),
        ];
    }

    private static IEnumerable<RestoreStep> ForCluster(RestorePlan plan)
    {
        var nodes = NodesOf(plan);
        // While one control plane is replaced, the cluster's webhooks keep running.
        var isRestore = plan.Origin.Replaced is null;
        if (isRestore)
        {
            yield return new RestoreStep(
                SuspendWebhooks,
                "exempt the recovery from admission webhooks",
                [ApiServers],
                "remove the match condition dr-restore from each webhook"
            ).BeforeBarriers(PlanBarrier.ApiReady);
        }

        yield return new RestoreStep(
            Reconfigure,
            "record the new endpoint and data directory",
            [],
            RestoreAgain
        ).AfterBarriers(PlanBarrier.ApiReady);
        foreach (var host in nodes)
        {
            yield return RestoreStep
                .On(host.Name, Join, "join the node", [Reconfigure], $"`kubectl delete node {host.Name}`")
                .AfterBarriers(PlanBarrier.LostVolumesBlocked)
                .BeforeBarriers(PlanBarrier.NodesReplaced);
        }

        yield return new RestoreStep(
            RemoveNodes,
            "remove nodes that no longer exist",
            [Reconfigure],
            "restart the kubelet of such a node"
        )
            .AfterBarriers(PlanBarrier.ReadyToReschedule)
            .BeforeBarriers(PlanBarrier.NodesReplaced);
        yield return new RestoreStep(
            Verify,
            "verify that the cluster works",
            [RemoveNodes, .. Each(Join, nodes)],
            "delete the pod dr-probe-* in kube-system, if it is there"
        )
            .AfterBarriers(PlanBarrier.WorkloadsCanStart)
            .BeforeBarriers(PlanBarrier.Finished);
        if (isRestore)
        {
            yield return new RestoreStep(
                RestoreWebhooks,
                "end the exemption from admission webhooks",
                [Verify],
                "nothing to undo"
            ).BeforeBarriers(PlanBarrier.Finished);
        }
    }

    private static List<string> Each(string action, IEnumerable<HostEntry> hosts) =>
        [.. hosts.Select(host => RestoreStep.IdOn(host.Name, action))];
}
