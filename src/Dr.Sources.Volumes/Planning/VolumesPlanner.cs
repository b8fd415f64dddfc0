using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Planning;

/// <summary>Chooses the volumes to restore, and their hosts. Pure.</summary>
internal static class VolumesPlanner
{
    /// <summary>The restored etcd has the PersistentVolumes as they were captured.</summary>
    public static VolumesRestorePlan ForRebuild(Inventory inventory, IReadOnlyList<VolumeSnapshot> snapshots)
    {
        var byKind = snapshots.ToLookup(snapshot => FillPlanner.AppliesTo(inventory.RequiredVolumes, snapshot));
        var current = WithoutSuperseded([.. byKind[false]]);
        var byHost = current.ToLookup(snapshot => HostOf(inventory, snapshot.Node) is not null);
        var directories = Checked(
            new(
                true,
                [
                    .. byHost[true]
                        .Select(snapshot => new VolumeTarget(
                            snapshot,
                            snapshot.Volume,
                            snapshot.Path,
                            snapshot.Node,
                            HostOf(inventory, snapshot.Node)!
                        )),
                ],
                [.. byHost[false]]
            )
            {
                Superseded = byKind[false].Count() - current.Count,
            }
        );
        return FillPlanner.AddToRebuild(directories, inventory.RequiredVolumes, [.. byKind[true]]);
    }

    /// <summary>The data goes to the volume that the claim is bound to now.</summary>
    /// <exception cref="DrException">A volume is in use, or none has a place.</exception>
    public static VolumesRestorePlan ForRunning(
        Inventory inventory,
        IReadOnlyList<VolumeSnapshot> snapshots,
        ClusterStorage cluster
    )
    {
        var targets = new List<VolumeTarget>();
        var failures = new List<(VolumeSnapshot Snapshot, DrException Error)>();
        var fills = new List<VolumeFill>();
        foreach (var snapshot in WithoutSuperseded(snapshots))
        {
            // A claim that a failed run has left held keeps its pods waiting.
            if (HeldClaims.IsHeld(cluster.Claims.GetValueOrDefault(snapshot.Name)))
            {
                fills.Add(new(snapshot, snapshot.Name, FillMode.NewClaim));
                continue;
            }

            var volume = VolumeOf(cluster, inventory.RequiredVolumes, snapshot);
            var claim = volume?.Claim ?? snapshot.Name;
            RefuseUsed(claim, cluster.Pods);
            var isPending =
                cluster.Claims.TryGetValue(claim, out var found) && found.TextAt("spec", "volumeName") is null;
            if (isPending || volume is { Claim: not null, MountedType: not null })
            {
                fills.Add(new(snapshot, claim, FillMode.ExistingClaim) { Replaces = !isPending });
                continue;
            }

            try
            {
                targets.Add(TargetIn(cluster, inventory, snapshot, volume));
            }
            catch (DrException exception)
            {
                failures.Add((snapshot, exception));
            }
        }
        return targets.Count + fills.Count == 0
            ? throw failures[0].Error
            : Checked(
                new(false, targets, [])
                {
                    Fills = fills,
                    Skipped = [.. failures.Select(failure => Skip(failure.Snapshot, failure.Error))],
                }
            );
    }

    public static Finding Skip(VolumeSnapshot snapshot, DrException cause) =>
        Finding.Of(Severity.Warning, Codes.Volumes.NotRestored, snapshot.Name, cause);

    /// <exception cref="DrException">One of the pods uses the claim.</exception>
    public static void RefuseUsed(string claim, IEnumerable<ClusterPod> pods)
    {
        if (pods.Where(pod => pod.Claims.Contains(claim)).ToList() is [_, ..] users)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"will not restore the volume {claim}: it is used by the pod {string.Join(", ", users.Select(pod => pod.Name))}",
                users.TrueForAll(pod => pod.IsHelper)
                    ? "a backup or another restore is running, or was killed: wait for it, resume it, or delete that pod"
                    : "scale the workload to 0 replicas and wait until its pods are gone; a pod on a lost node needs `kubectl delete pod --force`"
                        + (users.TrueForAll(pod => pod.IsWaiting) ? $". Or, {FillPlanner.RefillHint(claim)}" : "")
            );
        }
    }

    public static IEnumerable<Decision> Decisions(RestorePlan plan, VolumesRestorePlan volumes) =>
        volumes
            .Targets.Select(target =>
                new Decision(
                    $"volume {target.Snapshot.Name}",
                    $"{HumanText.Size(target.Snapshot.Bytes)} of {HumanText.Time(volumes.MomentOf(target.Snapshot))} into {target.Path} on {target.Host}",
                    (target.Moves ? $"it moves from {target.Node}, and its node affinity follows; " : "")
                        + (
                            volumes.KeepsExisting(target)
                                ? "if the directory holds data, it is left as it is"
                                : WriteDecisions.OfRestore(volumes, target.Snapshot, $"{target.Path}.before-{plan.Run}")
                        )
                )
                    .About(target.Snapshot, hasReason: true)
                    .AsDetail(volumes.IsRebuild)
            )
            .Concat(
                volumes.Fills.Select(fill =>
                    FillPlanner.DecisionOf(plan, fill).About(fill.Snapshot, hasReason: true).AsDetail(volumes.IsRebuild)
                )
            )
            .Concat(volumes.Databases.Select(DecisionOf))
            .Concat(
                volumes
                    .Skipped.Where(finding => finding.Code == Codes.Volumes.Reattached)
                    .Select(finding => new Decision(
                        $"volume {finding.Subject}",
                        "reattached, keeps its own files",
                        "volumes.reattach in the inventory names its storage class"
                    ))
            )
            .Concat(
                volumes.Homeless.Select(snapshot =>
                    new Decision(
                        $"volume {snapshot.Name}",
                        "NOT restored",
                        $"no host replaces its node {snapshot.Node} under volumes.nodes in the inventory"
                    ).AsDetail()
                )
            )
            .Concat(
                plan.Inventory.RequiredVolumes.Exclude.Select(name => new Decision(
                    $"volume {name}",
                    "NOT restored",
                    "volumes.exclude in the inventory names it"
                ))
            );

    /// <summary>In a rebuild, a node that survived has newer data than the point, and its pod may still be running.</summary>
    public static bool KeepsExisting(this VolumesRestorePlan volumes, VolumeTarget target) =>
        volumes.KeepsFiles || (volumes.IsRebuild && !target.Moves);

    public static Decision DecisionOf(PlannedDatabase database) =>
        new Decision(
            $"database {database.Name}",
            $"{database.Engine} on {string.Join(", ", database.Servers.Select(server => $"{server.Claim} ({server.Member.Role.ToString().ToLowerInvariant()})"))}",
            database.OtherMembers is { } doubt ? $"it {doubt}" : "its files are recovered before its pods get them"
        ).AsDetail(database.OtherMembers is null);

    // A released volume often stays in the cluster after a new one has taken its directory.
    private static List<VolumeSnapshot> WithoutSuperseded(IReadOnlyList<VolumeSnapshot> snapshots) =>
        [
            .. snapshots
                .GroupBy(snapshot =>
                    (snapshot.Node, snapshot.MountedType is null ? snapshot.Path.TrimEnd('/') : snapshot.Volume)
                )
                .SelectMany(same => same.Where(snapshot => !snapshot.IsUnbound()).DefaultIfEmpty(same.First())),
        ];

    // If the claim was deleted, the volume that it released still takes the data. A volume that a claim has taken since does only by its name.
    private static ClusterVolume? VolumeOf(
        ClusterStorage cluster,
        VolumesInventory inventory,
        VolumeSnapshot snapshot
    ) =>
        cluster.Volumes.FirstOrDefault(bound => bound.Name == snapshot.Name)
        ?? (
            cluster.Find(snapshot.Volume) is { } same
            && (same.Claim is null || (snapshot.IsUnbound() && inventory.Select.Count > 0))
                ? same
                : null
        );

    private static VolumeTarget TargetIn(
        ClusterStorage cluster,
        Inventory inventory,
        VolumeSnapshot snapshot,
        ClusterVolume? volume
    )
    {
        if (volume?.Path is null)
        {
            var (why, hint) =
                cluster.LacksVolume(snapshot.Name)
                    ? ("its PersistentVolume does not exist", FillPlanner.RefillHint(snapshot.Name))
                : snapshot.IsUnbound()
                    ? (
                        "it is gone, is not a directory of a node, or has a claim now",
                        $"bind a claim to it, and add --select PersistentVolume/{snapshot.Volume}"
                    )
                : (
                    volume is null ? "the cluster has no such claim" : $"its type is now {volume.Type}",
                    $"create the claim with a file system, or restore it with its files: `dr-restore restore pvc/{snapshot.Name}`"
                );
            throw new DrException(ErrorCode.Failed, $"cannot restore the volume {snapshot.Name}: {why}", hint);
        }

        var node = cluster.NodeOf(volume, snapshot.Node) ?? snapshot.Node;
        var host =
            HostOf(inventory, node)
            ?? throw new DrException(
                ErrorCode.Usage,
                $"cannot restore the volume {snapshot.Name}: its node {node} is not a host of the inventory",
                $"add {node} under hosts; if it is lost, name its replacement under volumes.nodes"
            );
        return cluster.Nodes.ContainsKey(host)
            ? new VolumeTarget(snapshot, volume.Volume, volume.Path, node, host)
            {
                Claim = snapshot.IsUnbound() ? volume.Claim : null,
            }
            : throw new DrException(
                ErrorCode.Usage,
                $"cannot restore the volume {snapshot.Name} onto {host}: the cluster has no node of that name",
                "name a node of the cluster under volumes.nodes in the inventory"
            );
    }

    // Volumes of different nodes often have the same path, and one would replace the other. So would one inside another.
    public static VolumesRestorePlan Checked(VolumesRestorePlan plan)
    {
        var clashes =
            from one in plan.Targets
            from other in plan.Targets
            where one != other && one.Host == other.Host && NodeDirectories.IsWithin(other.Path, one.Path)
            select $"cannot restore both {one.Snapshot.Name} and {other.Snapshot.Name} onto {one.Host}: both use {other.Path}";
        return clashes.FirstOrDefault() is { } clash
            ? throw new DrException(
                ErrorCode.Usage,
                clash,
                "in the inventory, list the second under volumes.exclude, or map their nodes to different hosts under volumes.nodes"
            )
            : plan;
    }

    public static string? HostOf(Inventory inventory, string node) =>
        inventory
            .Hosts.FirstOrDefault(host => host.Name == inventory.RequiredVolumes.Nodes.GetValueOrDefault(node, node))
            ?.Name;
}
