using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.NodeAccess;
using Dr.LiveCluster.Rebuild;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Kubeadm.Planning;

namespace Dr.Sources.Kubeadm.Recovery;

/// <summary>A kubeadm cluster, for the steps that every distribution shares.</summary>
internal sealed class RebuiltCluster(KubeadmSession session) : IRebuiltCluster
{
    // The preflight refuses machines whose clocks differ by more.
    private static readonly TimeSpan s_clockSkew = TimeSpan.FromSeconds(5);

    public HostSet Hosts => session.Hosts;

    public TimeSpan ReadyTimeout => session.Settings.ReadyTimeout;

    public string? ProbeImage => session.Settings.ProbeImage;

    public string DnsDomain =>
        session.Material.Cluster.ClusterConfiguration.TextAt("networking", "dnsDomain") ?? "cluster.local";

    public string BootstrapGroup => JoinNodeAction.BootstrapGroup;

    public NodeAdvice Advice { get; } =
        new(
            RestoreParts.Kubeadm,
            "read `journalctl -u kubelet`",
            "set the new endpoint in its /etc/kubernetes/kubelet.conf and restart the kubelet",
            "run `kubeadm reset` there"
        );

    public IHost ControlPlane(StepContext context) =>
        Hosts[context.Facts<ReadyApiServers>(KubeadmSteps.ApiServers).Hosts[0]];

    public Task<ApiClient> ConnectAsync(StepContext context, CancellationToken cancellationToken) =>
        session.ConnectAsync(context, cancellationToken);

    public ExpectedCluster Expect(StepContext context)
    {
        var plan = context.Plan;
        var nodes = KubeadmSteps.NodesOf(context.Plan);
        return new ExpectedCluster(
            [.. nodes.Select(host => host.Name)],
            [.. nodes.Where(KubeadmSteps.IsControlPlane).Select(host => host.Name)],
            plan.Origin.Replaced is null ? session.Material.Cluster.ReadyWorkloads : [],
            [.. nodes.Select(host => host.Name).Where(name => !JoinedHosts.Include(context, name))],
            plan.PlannedAt - s_clockSkew,
            ChecksAllNodes: plan.Origin.Replaced is null
        )
        {
            Components = [.. session.Material.Files.Components],
        };
    }

    public IReadOnlyList<string> LaterNodes(StepContext context) =>
        context.Facts<JoinedHosts>(KubeadmSteps.Preflight).LaterNodes;

    public bool IsAbsent(string node) => KubeadmSteps.NodesOf(session.Inventory).All(host => host.Name != node);

    public bool Concerns(RestorePlan plan, string node) =>
        plan.Origin.Replaced is null
        || KubeadmSteps.NodesOf(plan).Any(host => session.Settings.PredecessorOf(host.Name) == node);
}
