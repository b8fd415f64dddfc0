using Dr.Distributions.Model;
using Dr.Distributions.Planning;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.NodeAccess;
using Dr.LiveCluster.Rebuild;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;

namespace Dr.Distributions.Recovery;

/// <summary>What the steps of one rebuild share: the opened material, the hosts, and the way to the new cluster.</summary>
internal sealed class RebuildSession(DistributionMaterial material, Inventory inventory, TimeProvider clock)
    : IRebuiltCluster
{
    // The preflight refuses machines whose clocks differ by more.
    private static readonly TimeSpan s_clockSkew = TimeSpan.FromSeconds(5);

    public DistributionMaterial Material => material;

    public DistributionCluster Cluster => material.Cluster;

    public Distribution Distribution => Cluster.Distribution;

    public Inventory Inventory => inventory;

    public TimeProvider Clock => clock;

    public IReadOnlyList<HostEntry> Nodes => DistributionInventory.NodesOf(inventory);

    public HostEntry FirstServer => DistributionInventory.FirstServerOf(inventory);

    public HostSet Hosts { get; } = HostSet.Of(inventory, clock);

    public TimeSpan ReadyTimeout => inventory.RequiredDistribution.ReadyTimeout;

    public string? ProbeImage => inventory.RequiredDistribution.ProbeImage;

    public string DnsDomain => SetupOf(FirstServer).Settings.Value("cluster-domain") ?? "cluster.local";

    // The supervisor of a server registers nodes in this group.
    public string BootstrapGroup => "system:masters";

    public NodeAdvice Advice =>
        new(
            RestoreParts.Distribution,
            $"read `journalctl -u {Distribution.ServerUnit} -u {Distribution.AgentUnit}`",
            $"set `server` in its config.yaml to a new server and restart {Distribution.AgentUnit}",
            $"run `{Distribution.Name}-killall.sh` there and disable its unit"
        );

    public NodeSetup SetupOf(HostEntry host, NodeSettings? own = null) => new(material, inventory, host, own);

    public IHost ControlPlane(StepContext context) =>
        Hosts[context.Facts<AnsweringServer>(DistributionSteps.Start).Host];

    public Task<ApiClient> ConnectAsync(StepContext context, CancellationToken cancellationToken) =>
        ServerLogin.ConnectAsync(Distribution, inventory.Host(ControlPlane(context).Name), clock, cancellationToken);

    public ExpectedCluster Expect(StepContext context) =>
        new(
            [.. Nodes.Select(host => host.Name)],
            [.. Nodes.Where(host => host.Roles.Contains(RoleNames.Master)).Select(host => host.Name)],
            Cluster.ReadyWorkloads,
            [
                .. Nodes
                    .Select(host => host.Name)
                    .Except(context.Facts<SurveyedMachines>(DistributionSteps.Preflight).Survivors),
            ],
            context.Plan.PlannedAt - s_clockSkew,
            ChecksAllNodes: true
        )
        {
            Components = Cluster.Components,
        };

    // The old cluster is stopped before a run, so it cannot be asked.
    public IReadOnlyList<string> LaterNodes(StepContext context) => [];

    public bool IsAbsent(string node) => Nodes.All(host => host.Name != node);

    public bool Concerns(RestorePlan plan, string node) => true;
}

/// <param name="Survivors">The hosts that are agents of this cluster already.</param>
internal sealed record SurveyedMachines(IReadOnlyList<string> Survivors);

/// <param name="Program">The path of the distribution's program there.</param>
internal sealed record PreparedMachine(string Program, bool LacksPassword);

/// <param name="Host">A server whose API server answered.</param>
internal sealed record AnsweringServer(string Host);
