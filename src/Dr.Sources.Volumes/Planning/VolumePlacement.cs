using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Planning;

/// <summary>Chooses the node of each volume that is filled: one on which its pod can run, and the same for all claims of that pod. Pure.</summary>
/// <param name="allowed">The nodes that Dr can log in to; null for all.</param>
internal sealed class VolumePlacement(
    VolumesRestorePlan plan,
    VolumesInventory inventory,
    ClusterStorage cluster,
    IReadOnlyList<string>? allowed
)
{
    private readonly Dictionary<string, string> _chosen = [];
    private readonly List<(string Space, string? Owner, string Node)> _placed = [];

    /// <summary>By name.</summary>
    public IReadOnlyDictionary<string, JsonObject> Classes { get; init; } = new Dictionary<string, JsonObject>();

    /// <summary>The CSI drivers that have registered on each node.</summary>
    public IReadOnlySet<(string Node, string? Driver)> Drivers { get; init; } = new HashSet<(string, string?)>();

    /// <returns>By claim. Empty if Dr can log in to no node.</returns>
    public IReadOnlyDictionary<string, string> Choose()
    {
        foreach (var fill in plan.Fills.Where(fill => !_chosen.ContainsKey(fill.Claim)))
        {
            var space = ClaimName.Of(fill.Claim).Namespace;
            var live = cluster.Pods.FirstOrDefault(pod =>
                pod is { IsEnding: false, IsHelper: false } && pod.Claims.Contains(fill.Claim)
            );
            var pod = live?.Placement ?? fill.Snapshot.Placement ?? Unknown(fill);
            // A claim that several nodes can mount ties no pod to a node.
            List<string> claims =
            [
                fill.Claim,
                .. pod
                    .Claims.Select(name => $"{space}/{name}")
                    .Where(claim => !IsShared(claim) && !IsShared(fill.Claim)),
            ];
            if (Best(fill, pod, live?.Node, claims) is { } node)
            {
                claims.ForEach(claim => _chosen.TryAdd(claim, node));
                _placed.Add((space, pod.Owner, node));
            }
        }

        return _chosen;
    }

    /// <summary>The class of a claim in the cluster; null if there is none.</summary>
    public JsonObject? ClassOf(string claim) =>
        cluster.Claims.TryGetValue(claim, out var found)
            ? Classes.GetValueOrDefault(PlannedClaim.ClassOf(found))
            : null;

    // No rule is absolute, because a volume with its files is worth more than none. The wait for the workloads reports a pod that cannot run.
    private string? Best(VolumeFill fill, PodPlacement pod, string? assigned, List<string> claims)
    {
        var space = ClaimName.Of(fill.Claim).Namespace;
        var former = FormerNode(fill);
        return (
            from node in cluster.Nodes
            where allowed?.Contains(node.Key) != false
            let siblings = SiblingsOn(node.Key, space, pod)
            orderby Suits(fill.Claim, node.Value) descending, node.Key == assigned descending, NodeRules.IsUsable(
                node.Value
            ) descending, claims.TrueForAll(claim => Suits(claim, node.Value)) descending, NodeRules.CanRun(
                pod,
                node.Value
            ) descending, pod.AvoidsSiblings ? siblings : 0, node.Key == former descending, Drivers.Contains(
                (node.Key, ClassOf(fill.Claim).TextAt("provisioner"))
            ) descending, siblings, _placed.Count(placed => placed.Node == node.Key)
            select node.Key
        ).FirstOrDefault();
    }

    private bool Suits(string claim, JsonObject node)
    {
        var content = cluster.Claims.GetValueOrDefault(claim);
        var name = node.TextAt("metadata", "name");
        var retained = plan
            .Fills.FirstOrDefault(fill => fill.Claim == claim && fill.Mode == FillMode.RetainedStorage)
            ?.Volume;
        return plan.Targets.FirstOrDefault(target => (target.Claim ?? target.Snapshot.Name) == claim) is { } directory
                ? directory.Host == name
            : cluster.Find(retained ?? content.TextAt("spec", "volumeName") ?? content.Annotation(HeldClaims.OwnVolume))
                is { } volume
                ? volume.Allows(node)
            : (_chosen.GetValueOrDefault(claim) ?? name) == name && NodeRules.Provides(ClassOf(claim), node);
    }

    private int SiblingsOn(string node, string space, PodPlacement pod) =>
        pod.Owner is null
            ? 0
            : _placed.Count(placed => placed == (space, pod.Owner, node))
                + cluster.Pods.Count(other =>
                    other.Node == node
                    && other.Name == $"{space}/{other.Placement?.Pod}"
                    && other.Placement!.Owner == pod.Owner
                    && other.Placement.Pod != pod.Pod
                );

    // Without a record of its pod, it stays with the claims that were on its node. That pod has tolerated the taints there.
    private PodPlacement Unknown(VolumeFill fill) =>
        new(
            "",
            [
                .. from other in plan.Fills
                where
                    ClaimName.Of(other.Claim).Namespace == ClaimName.Of(fill.Claim).Namespace
                    && other.Snapshot.Node == fill.Snapshot.Node
                    && other.Snapshot.Placement is null
                select ClaimName.Of(other.Claim).Name,
            ]
        )
        {
            Tolerations =
            [
                .. NodeRules
                    .OwnTaintsOf(cluster.Nodes.GetValueOrDefault(FormerNode(fill)))
                    .Select(taint => taint?.DeepClone()),
            ],
        };

    private string FormerNode(VolumeFill fill) =>
        inventory.Nodes.GetValueOrDefault(fill.Snapshot.Node, fill.Snapshot.Node);

    private bool IsShared(string claim) =>
        cluster
            .Claims.GetValueOrDefault(claim)
            .ListAt("spec", "accessModes")
            .Any(mode => mode.AsText() is "ReadWriteMany" or "ReadOnlyMany");
}
