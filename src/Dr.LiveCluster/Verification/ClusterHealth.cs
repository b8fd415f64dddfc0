using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.LiveCluster.Rebuild;
using Dr.LiveCluster.Workloads;

namespace Dr.LiveCluster.Verification;

/// <summary>Decides from one reading of the cluster what is ready. A status that may still be the snapshot's counts as not ready. Pure.</summary>
/// <param name="nodes">By name: why the node is not Ready; null if its status says that it is.</param>
/// <param name="heartbeats">The nodes with a fresh heartbeat.</param>
internal sealed class ClusterHealth(
    ExpectedCluster expected,
    IReadOnlyDictionary<string, string?> nodes,
    IReadOnlySet<string> heartbeats,
    IReadOnlyList<PodState> pods,
    IReadOnlyList<Workload> workloads
)
{
    private readonly ILookup<string?, PodState> _byOwner = pods.Where(pod => !pod.IsEnding).ToLookup(pod => pod.Owner);

    /// <summary>See <see cref="BlockedWorkloads"/>.</summary>
    public IReadOnlyDictionary<string, string> Blocked { get; init; } = new Dictionary<string, string>();

    public IReadOnlyList<Readiness> Nodes =>
        field ??= [
            .. expected
                .Nodes.Union(expected.ChecksAllNodes ? nodes.Keys : [])
                .Select(node => new Readiness(node, ProblemOf(node))),
        ];

    public IReadOnlyList<Readiness> ControlPlanePods =>
        field ??= [
            .. expected.ControlPlanes.SelectMany(node =>
                expected.Components.Select(component => ControlPlanePod($"{component}-{node}"))
            ),
        ];

    /// <summary>A workload that no longer exists was deleted between the snapshot and the reading of the control plane.</summary>
    public IReadOnlyList<Readiness> Workloads =>
        field ??= [.. workloads.IntersectBy(expected.Workloads, workload => workload.Name).Select(Evaluate)];

    public bool IsReady => Nodes.Concat(ControlPlanePods).Concat(Workloads).All(readiness => readiness.Problem is null);

    /// <summary>Whether everything that is not ready is a workload for which waiting will not help.</summary>
    public bool IsStuck =>
        Nodes
            .Concat(ControlPlanePods)
            .Concat(Workloads)
            .All(readiness => readiness.Problem is null || readiness.IsStuck);

    public IEnumerable<Finding> Findings(string readLog) =>
        [
            .. Report(
                ControlPlanePods,
                Severity.Critical,
                Codes.Kubeadm.ControlPlaneNotReady,
                name => $"read `kubectl -n kube-system logs {name}`, or /var/log/pods on its machine"
            ),
            .. Report(Nodes, Severity.Critical, Codes.Kubeadm.NodeNotReady, name => $"{readLog} on {name}"),
            .. Report(
                Workloads,
                Severity.Warning,
                Codes.Kubeadm.WorkloadNotReady,
                name => $"read `kubectl -n {name.Split('/')[1]} describe pods`"
            ),
        ];

    public static ReadyCount Count(IReadOnlyList<Readiness> all) =>
        new(all.Count(readiness => readiness.Problem is null), all.Count);

    private string? ProblemOf(string node) =>
        !nodes.TryGetValue(node, out var problem) ? "it is not registered"
        : !heartbeats.Contains(node) ? "its kubelet sends no heartbeat"
        : problem;

    private string? ProblemOf(PodState pod, bool wasRestarted) =>
        pod.Problem
        ?? (
            pod.Node is null || !heartbeats.Contains(pod.Node) ? $"its node {pod.Node} sends no heartbeat"
            : wasRestarted && !(pod.StartedAt >= expected.RestartedAfter) ? "it has not started since the restore"
            : null
        );

    private Readiness ControlPlanePod(string name) =>
        new(
            name,
            pods.FirstOrDefault(pod => pod.Namespace == ApiCalls.KubeSystem && pod.Name == name) is { } found
                ? ProblemOf(found, wasRestarted: true)
                : "the pod does not exist"
        );

    private Readiness Evaluate(Workload workload) =>
        Readiness.Of(
            workload,
            [
                .. _byOwner[workload.Name]
                    .Select(pod => pod with { Problem = ProblemOf(pod, expected.NewNodes.Contains(pod.Node)) }),
            ],
            Blocked.GetValueOrDefault(workload.Name)
        );

    private static IEnumerable<Finding> Report(
        IReadOnlyList<Readiness> all,
        Severity severity,
        string code,
        Func<string, string> hint
    ) =>
        all.Where(readiness => readiness.Problem is not null)
            .Select(readiness => new Finding(
                severity,
                code,
                readiness.Name,
                $"{readiness.Name} is not ready: {readiness.Problem}",
                hint(readiness.Name)
            ));
}
