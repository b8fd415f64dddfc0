using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KeyMaterial;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Measurements;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Sources.Kubeadm.Model;
using Dr.Sources.Kubeadm.Planning;

namespace Dr.Sources.Kubeadm.Recovery;

/// <summary>Checks that machines can become nodes of the captured cluster. Changes nothing.</summary>
/// <param name="session">Null if no point was named: then only the installed programs are checked.</param>
internal sealed class KubeadmPreflight(HostSet hosts, Inventory inventory, KubeadmSession? session)
{
    // The version skew policy of Kubernetes: a kubelet may be three minor versions behind the API server, and never ahead.
    private const int KubeletSkew = 3;

    public required RestoreSetup Setup { get; init; }

    public bool RestoresSnapshot { get; init; }

    public async Task<(IReadOnlyList<Finding> Findings, JoinedHosts Joined)> RunAsync(
        IReadOnlyList<HostEntry> nodes,
        CancellationToken cancellationToken
    )
    {
        var results = await Task.WhenAll(nodes.Select(host => CheckAsync(host, cancellationToken)));
        var surveys = nodes.Zip(results, (host, result) => (host.Name, result.Survey)).ToList();
        return (
            Acceptance.Apply(
                [.. results.SelectMany(result => result.Findings), .. MissingTool(), .. FirewallBypass()],
                Setup.Accepted
            ),
            new JoinedHosts([.. surveys.Where(host => host.Survey?.IsJoined == true).Select(host => host.Name)])
            {
                Sockets = surveys
                    .Where(host => host.Survey?.Socket is not null)
                    .ToDictionary(host => host.Name, host => host.Survey!.Socket!),
            }
        );
    }

    private async Task<(IReadOnlyList<Finding> Findings, NodeSurvey? Survey)> CheckAsync(
        HostEntry host,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var survey = await NodeSurvey.TakeAsync(hosts[host.Name], session, cancellationToken);
            return (
                [
                    .. Programs(host, survey),
                    .. Setup.Kind.IsIsolated ? Isolation(host, survey) : [],
                    .. session is null ? [] : Fit(host, survey, session.Material, session.Configuration.NodeOf(host)),
                    .. session is null ? [] : Endpoint(host, survey, session),
                ],
                survey
            );
        }
        catch (HostException exception)
        {
            return ([Refusal(Codes.Host.Unmeasured, host, exception.Message, exception.Hint + host.WayWithout)], null);
        }
    }

    private IEnumerable<Finding> Programs(HostEntry host, NodeSurvey survey)
    {
        string?[] missing =
        [
            survey.Kubeadm is null ? "kubeadm" : null,
            survey.Kubelet is null ? "kubelet" : null,
            survey.Socket is not null ? null : "running container runtime",
        ];
        foreach (var program in missing.OfType<string>())
        {
            yield return Refusal(
                Codes.Kubeadm.ToolsMissing,
                host,
                $"{host.Name} has no {program}",
                "install a container runtime, the kubelet and kubeadm, as for `kubeadm init`"
            );
        }

        if (survey.IsJoined && KubeadmSteps.IsControlPlane(host) && !Setup.Kind.StopsOldCluster)
        {
            yield return Refusal(
                Codes.Kubeadm.NodeInUse,
                host,
                $"{host.Name} is already a node of a cluster",
                "check the address, and add `--in-place` to reuse a control plane of this cluster; only if no cluster needs the machine, run `kubeadm reset` there, which deletes its etcd data and keys"
            );
        }
    }

    private IEnumerable<Finding> Fit(
        HostEntry host,
        NodeSurvey survey,
        KubeadmMaterial material,
        NodeConfiguration node
    )
    {
        var (cluster, files) = material;
        if (
            NodeSurvey.VersionIn(cluster.KubernetesVersion) is { } wanted
            && survey is { Kubeadm: { } kubeadm, Kubelet: { } kubelet }
            && (KubeadmSteps.IsControlPlane(host) || !survey.IsJoined)
            && (kubeadm != wanted || kubelet > wanted || kubelet.Minor < wanted.Minor - KubeletSkew)
        )
        {
            yield return Refusal(
                Codes.Kubeadm.OtherVersion,
                host,
                $"{host.Name} has kubeadm {kubeadm} and kubelet {kubelet}, and the cluster is {cluster.KubernetesVersion}",
                $"install kubeadm and the kubelet {wanted} there"
            );
        }

        if (
            survey.Authority.Length > 0
            && survey.Authority.Trim() != KeyReading.Text(files.Certificate("ca.crt")).Trim()
        )
        {
            yield return Refusal(
                Codes.Kubeadm.NodeInUse,
                host,
                $"{host.Name} has the certificate authority of another cluster",
                "check the address; if that cluster no longer needs the machine, run `kubeadm reset` there"
            );
        }

        if (survey.HasSwap && !survey.IsJoined && !node.AllowsSwap)
        {
            yield return Refusal(
                Codes.Kubeadm.SwapOn,
                host,
                $"{host.Name} has swap, and the cluster's kubelet does not start with it",
                "run `swapoff -a` there, and remove the swap from /etc/fstab"
            );
        }

        if (
            RestoresSnapshot
            && KubeadmSteps.IsControlPlane(host)
            && inventory.RequiredKubeadm is { Etcdutl: null, ExternalEtcd: false }
            && !survey.HasEtcdImage
        )
        {
            var image = node.ControlPlane.Component(StaticPod.Etcd).Image;
            yield return Refusal(
                Codes.Kubeadm.ImageMissing,
                host,
                $"containerd on {host.Name} does not have {image}, which holds the tool that restores the snapshot",
                $"run `ctr -n k8s.io images pull {image}` there; with another runtime, set kubeadm.etcdutl in the inventory"
            );
        }
    }

    private IEnumerable<Finding> Endpoint(HostEntry host, NodeSurvey survey, KubeadmSession opened)
    {
        var foreign = survey.EndpointAddresses.Except(inventory.Hosts.Select(host => host.Address)).ToList();
        // why: the kubelets of a rehearsal have valid certificates, and would register with the real cluster
        var wrong = Setup.Kind.IsIsolated
            ? foreign
            : [.. foreign.Where(address => opened.Material.Cluster.Nodes.Any(node => node.Address == address))];
        if (survey.EndpointAddresses.Count == 0 || wrong.Count > 0)
        {
            var planes = string.Join(
                ", ",
                inventory.Hosts.Where(KubeadmSteps.IsControlPlane).Select(plane => plane.Address)
            );
            yield return Refusal(
                Codes.Kubeadm.EndpointWrong,
                host,
                $"on {host.Name} the control-plane endpoint {opened.Endpoint} "
                    + (
                        wrong.Count == 0
                            ? "does not resolve"
                            : $"leads to {string.Join(", ", wrong)}, which is not in the inventory"
                    ),
                $"point {opened.Endpoint.Host} at {planes}"
                    + (RestoresSnapshot ? ", or change kubeadm.endpoint in the inventory" : "")
            );
        }
    }

    private IEnumerable<Finding> Isolation(HostEntry host, NodeSurvey survey)
    {
        if (!survey.HasFirewall)
        {
            yield return IsolateAction.NotIsolated(host.Name, $"iptables does not work on {host.Name}");
        }

        // `inventory` lists the real workers as survivors if the real control plane is down. --in-place must not take them.
        var isReal =
            !survey.IsInRehearsal && session?.Material.Cluster.Nodes.Any(node => node.Address == host.Address) == true;
        if (survey.IsJoined && !KubeadmSteps.IsControlPlane(host) && (!Setup.Kind.StopsOldCluster || isReal))
        {
            yield return Refusal(
                Codes.Kubeadm.NodeInUse,
                host,
                $"{host.Name} is already a node, and a rehearsal would take it out of its cluster",
                "remove it from the inventory; only if no cluster needs the machine, run `kubeadm reset` there"
            );
        }
    }

    // Cilium can route with eBPF, and Multus attaches pods to the machine's network directly.
    private IEnumerable<Finding> FirewallBypass() =>
        from workload in Setup.Kind.IsIsolated ? session?.Material.Cluster.ReadyWorkloads ?? [] : []
        where
            workload.Split('/') is ["DaemonSet", _, var name]
            && (name == "cilium" || name.Contains("multus", StringComparison.Ordinal))
        select IsolateAction.NotIsolated(Acceptance.WholeRehearsal, $"{workload} can send traffic past iptables");

    private IEnumerable<Finding> MissingTool() =>
        inventory.RequiredKubeadm.Etcdutl is { } tool && !File.Exists(tool)
            ?
            [
                new Finding(
                    Severity.Critical,
                    Codes.Kubeadm.ToolsMissing,
                    "inventory",
                    $"{tool} does not exist on this machine",
                    "correct kubeadm.etcdutl in the inventory"
                ),
            ]
            : [];

    private static Finding Refusal(string code, HostEntry host, string message, string hint) =>
        new(Severity.Critical, code, host.Name, message, hint);
}
