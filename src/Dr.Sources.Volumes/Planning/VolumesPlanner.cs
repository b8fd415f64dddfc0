using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Modules.Topology;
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
        inventory.Select.FirstOrDefault(entry =>
            !snapshots.Any(snapshot => Matches(entry, snapshot.Name, snapshot.Volume))
        )
            is { } unknown
            ? throw new DrException(
                ErrorCode.Usage,
                $"--select {unknown} matches no volume of this point",
                "write PersistentVolumeClaim/NAMESPACE/NAME, PersistentVolume/NAME or namespace/NAME; `dr-restore ls POINT volumes` lists the volumes"
            )
            : [.. snapshots.Where(snapshot => IsRequested(inventory, snapshot.Name, snapshot.Volume))];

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
        var (targets, failures) = (new List<VolumeTarget>(), new List<(VolumeSnapshot Snapshot, DrException Error)>());
        var fills = new List<VolumeFill>();
        foreach (var snapshot in WithoutSuperseded(snapshots))
        {
            RefuseUsed(snapshot.Name, cluster.Pods);
            var bound = cluster.Volumes.FirstOrDefault(volume => volume.Name == snapshot.Name);
            if (cluster.PendingClaims.Contains(snapshot.Name) || (bound is { Claim: not null, MountedType: not null }))
            {
                fills.Add(new(snapshot, snapshot.Name, FillMode.ExistingClaim) { Replaces = bound is not null });
                continue;
            }

            try
            {
                targets.Add(TargetIn(cluster, inventory, snapshot));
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

    /// <summary>Whether the inventory asks for a volume.</summary>
    /// <param name="volume">The name of its PersistentVolume, if that is known.</param>
    public static bool IsRequested(VolumesInventory inventory, string name, string? volume) =>
        !inventory.Exclude.Contains(name)
        && (inventory.Select.Count == 0 || inventory.Select.Any(entry => Matches(entry, name, volume)));

    /// <exception cref="DrException">One of the pods uses the claim.</exception>
    public static void RefuseUsed(string claim, IEnumerable<ClusterPod> pods)
    {
        if (pods.Where(pod => pod.Claims.Contains(claim)).Select(pod => pod.Name).ToList() is [_, ..] users)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"will not restore the volume {claim}: it is used by the pod {string.Join(", ", users)}",
                users.TrueForAll(pod => pod.Contains($"/{ClusterStorage.HelperPrefix}", StringComparison.Ordinal))
                    ? "another restore is running, or was killed: resume that run, or delete its helper pod"
                    : "scale the workload to 0 replicas and wait until its pods are gone; a pod on a lost node needs `kubectl delete pod --force`"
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
            .Concat(volumes.Fills.Select(fill => FillPlanner.DecisionOf(plan, fill)))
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
        volumes.KeepsFiles || (volumes.IsRebuild && !target.Moves);

    // A released volume often stays in the cluster after a new one has taken its directory.
    private static List<VolumeSnapshot> WithoutSuperseded(IReadOnlyList<VolumeSnapshot> snapshots) =>
        [
            .. snapshots
                .GroupBy(snapshot =>
                    (snapshot.Node, snapshot.MountedType is null ? snapshot.Path.TrimEnd('/') : snapshot.Volume)
                )
                .SelectMany(same => same.Where(snapshot => !snapshot.IsUnbound()).DefaultIfEmpty(same.First())),
        ];

    private static VolumeTarget TargetIn(ClusterStorage cluster, Inventory inventory, VolumeSnapshot snapshot)
    {
        // If the claim was deleted, the volume that it released still takes the data.
        var volume =
            cluster.Volumes.FirstOrDefault(bound => bound.Name == snapshot.Name)
            ?? cluster.Volumes.FirstOrDefault(released => released.Claim is null && released.Volume == snapshot.Volume);
        if (volume?.Path is null)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"cannot restore the volume {snapshot.Name}: {(volume is null ? "the cluster has no such claim" : $"its type is now {volume.Type}")}",
                $"create the claim with a file system, or restore it with its files: `dr-restore restore pvc/{snapshot.Name}`"
            );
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

    private static bool Matches(string entry, string claim, string? volume) =>
        entry
            .Split(',', StringSplitOptions.TrimEntries)
            .Select(term =>
                term.Split(':', 2) switch
                {
                    [VolumesFacts.Source, var name] => $"pvc/{name}",
                    [RestoreParts.Objects, var name] => name,
                    _ => term,
                }
            )
            .All(term =>
                (term.Split('/')[0].ToUpperInvariant(), term.Split('/')[1..]) switch
                {
                    ("PERSISTENTVOLUMECLAIM" or "PERSISTENTVOLUMECLAIMS" or "PVC", [var space, var name]) => claim
                        == $"{space}/{name}",
                    ("PERSISTENTVOLUME" or "PERSISTENTVOLUMES" or "PV", [var name]) => volume == name,
                    ("NAMESPACE" or "NAMESPACES" or "NS", [var space]) => claim.Split('/')[0] == space,
                    _ => false,
                }
            );
}
