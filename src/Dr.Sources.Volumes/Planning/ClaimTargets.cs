using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Planning;

/// <summary>Chooses where the files of the claims go that the same run restores. Pure.</summary>
internal static class ClaimTargets
{
    public const string Recreated = "its PersistentVolume is not the captured one";

    /// <param name="withFiles">The claims in use whose volumes were seen to hold files.</param>
    /// <param name="stopsPods">The run stops the pods that use the claims.</param>
    /// <returns>A target's host is the name of its node, which the inventory may not have yet.</returns>
    public static VolumesRestorePlan Plan(
        VolumesInventory inventory,
        IEnumerable<(PlannedClaim Claim, VolumeSnapshot Snapshot)> claims,
        ClusterStorage cluster,
        IReadOnlyCollection<string> withFiles,
        bool stopsPods = false
    )
    {
        var targets = new List<VolumeTarget>();
        var fills = new List<VolumeFill>();
        var skipped = new List<Finding>();
        foreach (var (claim, snapshot) in claims)
        {
            try
            {
                var volume = claim.Content is null ? null : new ClusterVolume(claim.Content);
                var isUsed =
                    claim.Binding == ClaimBinding.Exists && cluster.Pods.Any(pod => pod.Claims.Contains(claim.Name));
                var isRecreated = IsRecreated(claim, snapshot, cluster);
                if (claim is { Binding: ClaimBinding.Exists, Volume: not null } && volume is null)
                {
                    throw new DrException(
                        ErrorCode.Failed,
                        $"cannot restore the files of {claim.Name}: its PersistentVolume {claim.Volume} does not exist",
                        FillPlanner.RefillHint(claim.Name)
                    );
                }

                if (isUsed && inventory.KeepsFiles && (HasOwnName(claim, snapshot) || !isRecreated))
                {
                    skipped.Add(KeptInUse(claim.Name, snapshot.Name, isRecreated, withFiles.Contains(claim.Name)));
                    continue;
                }

                VolumesPlanner.RefuseUsed(
                    claim.Name,
                    stopsPods
                        ? []
                        : cluster.Pods.Where(pod => isUsed || (claim.Binding == ClaimBinding.Replace && !pod.IsWaiting))
                );
                if (volume is { MountedType: null })
                {
                    targets.Add(TargetOf(claim, snapshot, volume, cluster) with { IsRecreated = isRecreated });
                }
                else
                {
                    fills.Add(
                        FillOf(claim, snapshot, cluster) with
                        {
                            Replaces = volume is not null && !inventory.KeepsFiles,
                        }
                    );
                }
            }
            catch (DrException exception)
            {
                skipped.Add(VolumesPlanner.Skip(snapshot, exception));
            }
        }

        var plan = new VolumesRestorePlan(false, targets, []) { Fills = fills, Skipped = skipped };
        return VolumesPlanner.Checked(plan with { KeepsFiles = inventory.KeepsFiles });
    }

    /// <param name="hasSurvived">The files are known to be the claim's own, and the request is to keep such files. Nothing is left to do.</param>
    public static Finding Kept(string name, string why, bool hasSurvived) =>
        new(
            hasSurvived ? Severity.Notice : Severity.Warning,
            Codes.Volumes.Kept,
            name,
            $"{(hasSurvived ? "keeps its surviving files" : "is left as it is")}, because {why}",
            "to replace them, use `dr-restore rollback`, or stop its pods and restore the claim with --overwrite"
        );

    private static VolumeFill FillOf(PlannedClaim claim, VolumeSnapshot snapshot, ClusterStorage cluster) =>
        claim.Binding switch
        {
            ClaimBinding.Exists => new(snapshot, claim.Name, FillMode.ExistingClaim)
            {
                IsRecreated = IsRecreated(claim, snapshot, cluster),
            },
            ClaimBinding.Provision => new(snapshot, claim.Name, FillMode.NewClaim) { Request = claim.Request },
            ClaimBinding.Replace => new(snapshot, claim.Name, FillMode.LostStorage)
            {
                Request = claim.Request,
                Volume = cluster.Claims.GetValueOrDefault(claim.Name).TextAt("spec", "volumeName"),
            },
            _ => new(snapshot, claim.Name, FillMode.RetainedStorage)
            {
                Request = claim.Request,
                Volume = claim.Volume,
                IsRecreated =
                    !HasOwnName(claim, snapshot) || (claim.Binding == ClaimBinding.Reattach && !claim.HasSurvived),
            },
        };

    private static bool HasOwnName(PlannedClaim claim, VolumeSnapshot snapshot) =>
        claim.Volume == snapshot.Volume || claim.Volume == $"{snapshot.Volume}-{ClaimName.Of(claim.Name).Namespace}";

    // A static volume gets the same name when it is deployed again. One that this run creates has no uid yet.
    // The volume with which a restore has refilled a claim is its own.
    private static bool IsRecreated(PlannedClaim claim, VolumeSnapshot snapshot, ClusterStorage cluster) =>
        cluster.Claims.GetValueOrDefault(claim.Name).Annotation(HeldClaims.RefilledBy) is null
        && (
            !HasOwnName(claim, snapshot) || (claim.Content.TextAt("metadata", "uid") is { } uid && uid != snapshot.Uid)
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
        if (
            claim is { Binding: ClaimBinding.Create, OldVolume: not null }
            && !volume.HasAffinity
            && !cluster.Nodes.ContainsKey(node)
        )
        {
            // The volume allows any node of the new cluster.
            node = cluster
                .Nodes.Where(other => NodeRules.IsUsable(other.Value))
                .OrderBy(other => NodeRules.OwnTaintsOf(other.Value).Any())
                .Select(other => other.Key)
                .FirstOrDefault(node);
        }

        return cluster.Nodes.ContainsKey(node)
            ? new VolumeTarget(snapshot, volume.Volume, volume.Path, node, node) { Claim = claim.Name }
            : throw new DrException(
                ErrorCode.Failed,
                $"cannot restore the files of {claim.Name}: its node {node} is not in the cluster",
                "move the volume to another node with `dr-restore run POINT --inventory FILE --only volumes` and volumes.nodes in the inventory"
            );
    }

    private static Finding KeptInUse(string claim, string name, bool isRecreated, bool hasFiles) =>
        isRecreated ? Kept(name, $"a pod uses it; {Recreated}", hasSurvived: false)
        : hasFiles ? Kept(name, "a pod uses it", hasSurvived: true)
        : Kept(name, "a pod uses it; the volume is empty, or Dr could not read it", hasSurvived: false) with
        {
            Hint = $"stop its pods and restore the claim with --overwrite; or, {FillPlanner.RefillHint(claim)}",
        };
}
