using Dr.Errors;
using Dr.Infrastructure.Browsing;
using Dr.Infrastructure.Wording;
using Dr.Recovery;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Planning;

/// <summary>Chooses the volumes to restore, and their hosts. Pure.</summary>
internal static class VolumesPlanner
{
    /// <summary>The volumes that the inventory asks for.</summary>
    /// <exception cref="DrException">An entry of the selection matches nothing (<see cref="ErrorCode.Usage"/>).</exception>
    public static IReadOnlyList<VolumeSnapshot> Choose(
        VolumesInventory inventory,
        IReadOnlyList<VolumeSnapshot> snapshots
    ) =>
        inventory.Select.FirstOrDefault(entry => !snapshots.Any(snapshot => Matches(entry, snapshot))) is { } unknown
            ? throw new DrException(
                ErrorCode.Usage,
                $"--select {unknown} matches no volume of this point",
                "write PersistentVolumeClaim/NAMESPACE/NAME, PersistentVolume/NAME or namespace/NAME; `dr-restore ls POINT volumes` lists the volumes"
            )
            :
            [
                .. snapshots.Where(snapshot =>
                    !inventory.Exclude.Contains(snapshot.Name)
                    && (inventory.Select.Count == 0 || inventory.Select.Any(entry => Matches(entry, snapshot)))
                ),
            ];

    /// <summary>The restored etcd has the PersistentVolumes as they were captured.</summary>
    public static VolumesRestorePlan ForRebuild(Inventory inventory, IReadOnlyList<VolumeSnapshot> snapshots)
    {
        var byHost = snapshots.ToLookup(snapshot => HostOf(inventory, snapshot.Node) is not null);
        return Checked(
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
        );
    }

    /// <summary>The data goes to the volume that the claim is bound to now.</summary>
    /// <exception cref="DrException">A volume is in use, or has no place.</exception>
    public static VolumesRestorePlan ForRunning(
        Inventory inventory,
        IReadOnlyList<VolumeSnapshot> snapshots,
        ClusterStorage cluster
    ) => Checked(new(false, [.. snapshots.Select(snapshot => TargetIn(cluster, inventory, snapshot))], []));

    /// <exception cref="DrException">One of the pods uses the claim.</exception>
    public static void RefuseUsed(string claim, IEnumerable<ClusterPod> pods)
    {
        if (pods.Where(pod => pod.Claims.Contains(claim)).Select(pod => pod.Name).ToList() is [_, ..] users)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"will not restore the volume {claim}: it is used by the pod {string.Join(", ", users)}",
                "scale the workload to 0 replicas and wait until its pods are gone; a pod on a lost node needs `kubectl delete pod --force`"
            );
        }
    }

    public static IEnumerable<Decision> Decisions(RestorePlan plan, VolumesRestorePlan volumes) =>
        volumes
            .Targets.Select(target => new Decision(
                $"volume {target.Snapshot.Name}",
                $"{HumanText.Size(target.Snapshot.Bytes)} of {HumanText.Time(target.Snapshot.CapturedAt)} into {target.Path} on {target.Host}",
                (target.Moves ? $"it moves from {target.Node}, and its node affinity follows; " : "")
                    + (
                        volumes.KeepsExisting(target)
                            ? "if the directory holds data, it is left as it is"
                            : $"data in that directory is kept as {target.Path}.before-{plan.Run}"
                    )
            ))
            .Concat(
                volumes.Homeless.Select(snapshot => new Decision(
                    $"volume {snapshot.Name}",
                    "NOT restored",
                    $"no host replaces its node {snapshot.Node} under volumes.nodes in the inventory"
                ))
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
        volumes.IsRebuild && !target.Moves;

    private static VolumeTarget TargetIn(ClusterStorage cluster, Inventory inventory, VolumeSnapshot snapshot)
    {
        var volume = cluster.Volumes.FirstOrDefault(one => one.Name == snapshot.Name);
        if (volume?.Path is null)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"cannot restore the volume {snapshot.Name}: {(volume is null ? "the cluster has no such bound claim" : $"its type is now {volume.Type}")}",
                "create the claim on a hostPath or local volume; if it stays Pending, start its pod once, then scale the workload to 0 replicas"
            );
        }

        RefuseUsed(volume.Name, cluster.Pods);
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
            : throw new DrException(
                ErrorCode.Usage,
                $"cannot restore the volume {snapshot.Name} onto {host}: the cluster has no node of that name",
                "name a node of the cluster under volumes.nodes in the inventory"
            );
    }

    // Volumes of different nodes often have the same path, and one would replace the other. So would one inside another.
    private static VolumesRestorePlan Checked(VolumesRestorePlan plan)
    {
        var clashes =
            from one in plan.Targets
            from other in plan.Targets
            where
                one != other
                && one.Host == other.Host
                && PointItem.IsBelow(other.Path.TrimEnd('/'), one.Path.TrimEnd('/'), '/')
            select $"cannot restore both {one.Snapshot.Name} and {other.Snapshot.Name} onto {one.Host}: both use {other.Path}";
        return clashes.FirstOrDefault() is { } clash
            ? throw new DrException(
                ErrorCode.Usage,
                clash,
                "in the inventory, list the second under volumes.exclude, or map their nodes to different hosts under volumes.nodes"
            )
            : plan;
    }

    private static string? HostOf(Inventory inventory, string node) =>
        inventory
            .Hosts.FirstOrDefault(host => host.Name == inventory.RequiredVolumes.Nodes.GetValueOrDefault(node, node))
            ?.Name;

    private static bool Matches(string entry, VolumeSnapshot snapshot) =>
        entry
            .Split(',', StringSplitOptions.TrimEntries)
            .All(term =>
                (term.Split('/')[0].ToUpperInvariant(), term.Split('/')[1..]) switch
                {
                    ("PERSISTENTVOLUMECLAIM" or "PERSISTENTVOLUMECLAIMS" or "PVC", [var space, var name]) =>
                        snapshot.Name == $"{space}/{name}",
                    ("PERSISTENTVOLUME" or "PERSISTENTVOLUMES" or "PV", [var name]) => snapshot.Volume == name,
                    ("NAMESPACE", [var space]) => snapshot.Name.Split('/')[0] == space,
                    _ => false,
                }
            );
}
