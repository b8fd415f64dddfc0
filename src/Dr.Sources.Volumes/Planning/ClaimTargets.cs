using Dr.Errors;
using Dr.Findings;
using Dr.Modules.Restores;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Planning;

/// <summary>Chooses where the files of the claims go that the same run restores. Pure.</summary>
internal static class ClaimTargets
{
    public const string KeptCode = "volumes.kept";

    /// <returns>A target's host is the name of its node, which the inventory may not have yet.</returns>
    public static VolumesRestorePlan Plan(
        VolumesInventory inventory,
        IEnumerable<(PlannedClaim Claim, VolumeSnapshot Snapshot)> claims,
        ClusterStorage cluster
    )
    {
        var (targets, fills, skipped) = (new List<VolumeTarget>(), new List<VolumeFill>(), new List<Finding>());
        foreach (var (claim, snapshot) in claims)
        {
            try
            {
                var volume = claim.Content is null ? null : new ClusterVolume(claim.Content);
                var isUsed =
                    claim.Binding == ClaimBinding.Exists && cluster.Pods.Any(pod => pod.Claims.Contains(claim.Name));
                // With another volume than the captured one or its copy, the claim was created again without its files.
                if (
                    isUsed
                    && inventory.KeepsFiles
                    && claim.Volume?.StartsWith(snapshot.Volume, StringComparison.Ordinal) == true
                )
                {
                    skipped.Add(Kept(snapshot.Name, "a pod uses it"));
                    continue;
                }

                VolumesPlanner.RefuseUsed(claim.Name, isUsed ? cluster.Pods : []);
                if (volume is { MountedType: null })
                {
                    targets.Add(TargetOf(claim, snapshot, volume, cluster));
                }
                else if (claim.Binding == ClaimBinding.Provision)
                {
                    fills.Add(new(snapshot, claim.Name, FillMode.NewClaim) { Request = claim.Request });
                }
                else if (claim is { Binding: ClaimBinding.Exists, Volume: not null } && volume is null)
                {
                    throw new DrException(
                        ErrorCode.Failed,
                        $"cannot restore the files of {claim.Name}: its PersistentVolume {claim.Volume} does not exist",
                        "delete the claim, and restore it again"
                    );
                }
                else if (claim.Binding == ClaimBinding.Exists)
                {
                    fills.Add(
                        new(snapshot, claim.Name, FillMode.ExistingClaim)
                        {
                            Replaces = volume is not null && !inventory.KeepsFiles,
                        }
                    );
                }
                else
                {
                    skipped.Add(Kept(snapshot.Name, "its storage has outlived the claim"));
                }
            }
            catch (DrException exception)
            {
                skipped.Add(VolumesPlanner.Skip(snapshot, exception));
            }
        }

        return VolumesPlanner.Checked(
            new(false, targets, [])
            {
                Fills = fills,
                Skipped = skipped,
                KeepsFiles = inventory.KeepsFiles,
            }
        );
    }

    public static Finding Kept(string name, string why) =>
        new(
            Severity.Warning,
            KeptCode,
            name,
            $"has kept its own files, because {why}",
            "to replace them with those of the point, stop its pods and restore the claim with --overwrite"
        );

    private static VolumeTarget TargetOf(
        PlannedClaim claim,
        VolumeSnapshot snapshot,
        ClusterVolume volume,
        ClusterStorage cluster
    )
    {
        if (volume.Path is null)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"cannot restore the files of {claim.Name}: the type of its volume is {volume.Type}",
                "once it is bound to a volume with a file system, stop its pods and restore the claim again with --overwrite"
            );
        }

        var node = cluster.NodeOf(volume, snapshot.Node) ?? snapshot.Node;
        return cluster.Nodes.ContainsKey(node)
            ? new VolumeTarget(snapshot, volume.Volume, volume.Path, node, node) { Claim = claim.Name }
            : throw new DrException(
                ErrorCode.Failed,
                $"cannot restore the files of {claim.Name}: its node {node} is not in the cluster",
                "move the volume to another node with `dr-restore run POINT --inventory FILE --only volumes` and volumes.nodes in the inventory"
            );
    }
}
