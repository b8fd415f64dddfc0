using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Restores;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Refuses to replace a directory that another volume, a pod or a mount on its node uses.</summary>
/// <param name="captured">All volumes of the point.</param>
internal sealed class TargetCheck(HostSet hosts, TargetApi api, IReadOnlyList<VolumeSnapshot> captured)
{
    private const string OverlapHint =
        "bind the claim to a volume with a directory of its own, or choose another node under volumes.nodes in the inventory";

    /// <summary>The rollback that has yet to stop its application, whose pods and mounts are therefore allowed. Otherwise null.</summary>
    public Rollback? BeforeStop { get; init; }

    /// <summary>The plan without the volumes of nodes that are down. In a rebuild, the preflight deals with such a node.</summary>
    public async Task<VolumesRestorePlan> KeepReachableAsync(
        VolumesRestorePlan volumes,
        CancellationToken cancellationToken
    )
    {
        foreach (
            var targets in volumes
                .Targets.Where(target => !volumes.KeepsExisting(target))
                .GroupBy(target => target.Host)
        )
        {
            try
            {
                await RunAsync(volumes, [.. targets], cancellationToken);
            }
            catch (HostException exception)
                when (volumes.IsRebuild
                    || (volumes.Targets.Except(targets).Any() && targets.All(target => target.Claim is null))
                )
            {
                volumes = volumes.IsRebuild
                    ? volumes
                    : volumes with
                    {
                        Targets = [.. volumes.Targets.Except(targets)],
                        Skipped =
                        [
                            .. volumes.Skipped,
                            .. targets.Select(target => VolumesPlanner.Skip(target.Snapshot, exception)),
                        ],
                    };
            }
        }
        return volumes;
    }

    /// <param name="targets">All on one host.</param>
    /// <returns>Warnings that do not prevent the restore.</returns>
    /// <exception cref="DrException">A target is refused, or its host cannot be reached.</exception>
    public async Task<IReadOnlyList<Finding>> RunAsync(
        VolumesRestorePlan plan,
        IReadOnlyList<VolumeTarget> targets,
        CancellationToken cancellationToken
    )
    {
        if (targets is not [{ Host: var host }, ..])
        {
            return [];
        }
        var cluster = plan.IsRebuild ? null : await api.ReadClusterAsync(cancellationToken);
        var users = UsersOf(host, plan, cluster);
        var node = await NodeDirectories.ReadAsync(hosts[host], users.Select(user => user.Path), cancellationToken);
        foreach (var target in targets)
        {
            var name = target.Claim ?? target.Snapshot.Name;
            // A pod that waits for a claim which is yet to be restored does not use it.
            var isBound = target.Claim is null || cluster!.Volumes.Any(volume => volume.Claim == name);
            VolumesPlanner.RefuseUsed(name, isBound && BeforeStop is null ? cluster?.Pods ?? [] : []);
            if (
                cluster?.Volumes.FirstOrDefault(volume => volume.Volume == target.Volume)?.Claim is { } claim
                && claim != name
            )
            {
                throw Refusal(target, $"now belongs to the claim {claim}", OverlapHint);
            }
            if (users.Find(user => Conflicts(target, user, node)) is { } other)
            {
                throw Refusal(
                    target,
                    $"overlaps {other.Path} of {other.Description}",
                    other.Volume is null ? "stop that pod" : OverlapHint
                );
            }
            RefuseMounts(target, node);
        }
        return [.. targets.SelectMany(target => Unmounted(target, node))];
    }

    // In a rebuild there is no API server yet, so the point says which volumes the node has.
    private List<DirectoryUser> UsersOf(string host, VolumesRestorePlan plan, ClusterStorage? cluster) =>
        [
            .. plan
                .Targets.Where(target => target.Host == host)
                .Select(target => new DirectoryUser($"the volume {target.Snapshot.Name}", target.Path, target.Volume)),
            .. from snapshot in cluster is null ? captured : []
            where snapshot.Node == host && snapshot.MountedType is null
            select new DirectoryUser(
                $"the volume {snapshot.Name}",
                snapshot.Path,
                snapshot.Volume,
                snapshot.IsUnbound()
            ),
            .. from volume in cluster?.Volumes ?? []
            let earlier = captured.FirstOrDefault(snapshot => snapshot.Uid == volume.Uid)?.Node
            where
                volume.Path is not (null or "/")
                && ((cluster!.NodeOf(volume, earlier) ?? host) == host || cluster.NodesUsing(volume).Contains(host))
            select new DirectoryUser($"the volume {volume.Name}", volume.Path!, volume.Volume, volume.Claim is null),
            .. from pod in cluster?.Pods ?? []
            where pod.Node == host && !WillStop(pod, plan)
            from path in pod.HostPaths
            select new DirectoryUser($"the pod {pod.Name}", path, null),
        ];

    private bool WillStop(ClusterPod pod, VolumesRestorePlan plan) =>
        pod.Name.Split('/')[0] == BeforeStop?.Namespace
        && (BeforeStop.Release is null || plan.Targets.Any(target => pod.Claims.Contains(target.Claim)));

    private static bool Conflicts(VolumeTarget target, DirectoryUser user, NodeDirectories node)
    {
        var own = node.LocationOf(target.Path);
        var other = node.LocationOf(user.Path);
        // Monitoring pods mount the directories above all volumes. A released volume has handed its directory over to its successor.
        return user.Volume is null
            ? NodeDirectories.IsWithin(other, own)
            : user.Volume != target.Volume
                && !(user.IsUnbound && !target.Moves && own == other)
                && (
                    NodeDirectories.Overlap(own, other)
                    || NodeDirectories.Overlap(
                        node.Directories[target.Path].Resolved,
                        node.Directories[user.Path].Resolved
                    )
                );
    }

    // A mount would follow the old data when that is renamed. If the volume itself is a mount point, only its entries are renamed.
    private void RefuseMounts(VolumeTarget target, NodeDirectories node)
    {
        var path = node.Directories[target.Path].Resolved;
        var location = node.LocationOf(target.Path);
        var isMountPoint = node.Mounts.Any(mount => mount.Point == path);
        foreach (var mount in node.Mounts.Where(mount => mount.Point != path))
        {
            if (NodeDirectories.IsWithin(mount.Point, path))
            {
                throw Refusal(
                    target,
                    $"contains the mount point {mount.Point}",
                    "unmount it and restore the volume; then move the restored files of that directory onto the disk, and mount it again"
                );
            }
            var endsWithPod = BeforeStop is not null && KubeletMounts.IsOfPod(mount.Point);
            if (
                NodeDirectories.IsWithin(mount.Location, location)
                && !endsWithPod
                && !(isMountPoint && mount.Location == location)
            )
            {
                throw Refusal(
                    target,
                    $"is in use through the mount {mount.Point}",
                    "wait until the kubelet has removed that mount, or unmount it"
                );
            }
        }
    }

    /// <summary>The mount points that the volume's directory had at the backup, and lacks now.</summary>
    public static IEnumerable<string> MissingMounts(VolumeTarget target, NodeDirectories node) =>
        target.Host == target.Snapshot.Node && target.Path == target.Snapshot.Path
            ? (target.Snapshot.Mounts ?? []).Except(node.MountsOf(target.Path))
            : [];

    private static IEnumerable<Finding> Unmounted(VolumeTarget target, NodeDirectories node) =>
        from mount in MissingMounts(target, node)
        select new Finding(
            Severity.Warning,
            Codes.Volumes.NotMounted,
            target.Snapshot.Name,
            $"{mount} on {target.Host} was a mount point at the backup, and is not now: mounting its disk will hide the restored files",
            "if the volume still has a disk of its own, mount it and restore again"
        );

    private static DrException Refusal(VolumeTarget target, string why, string hint) =>
        new(
            ErrorCode.Failed,
            $"will not restore the volume {target.Snapshot.Name}: {target.Path} on {target.Host} {why}",
            hint
        );

    /// <param name="Volume">The name of the PersistentVolume; null for a pod's own hostPath.</param>
    private sealed record DirectoryUser(string Description, string Path, string? Volume, bool IsUnbound = false);
}
