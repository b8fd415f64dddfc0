using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Planning;

/// <summary>Decides what happens to volumes that are not directories of a node. Pure.</summary>
internal static class FillPlanner
{
    public static string ClassOf(VolumeSnapshot snapshot) => snapshot.StorageClass ?? PlannedClaim.NoClass;

    /// <summary>Whether a rebuild does not simply put its files into a directory of a node.</summary>
    public static bool AppliesTo(VolumesInventory inventory, VolumeSnapshot snapshot) =>
        snapshot.MountedType is not null || (!snapshot.IsUnbound() && inventory.Refill.Contains(ClassOf(snapshot)));

    /// <summary>Adds such volumes to the plan of a rebuild.</summary>
    /// <exception cref="DrException">The inventory does not say whether their storage has survived (<see cref="ErrorCode.Usage"/>).</exception>
    public static VolumesRestorePlan AddToRebuild(
        VolumesRestorePlan plan,
        VolumesInventory inventory,
        IReadOnlyList<VolumeSnapshot> snapshots
    )
    {
        var bound = snapshots.Where(snapshot => !snapshot.IsUnbound()).ToList();
        if (bound.Select(ClassOf).Except([.. inventory.Refill, .. inventory.Reattach]).ToList() is [_, ..] undecided)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"cannot restore the volumes of the storage class {string.Join(", ", undecided)}: the inventory does not say whether their storage has survived",
                "list each class under volumes.refill if its storage is lost, or under volumes.reattach if it still has its data"
            );
        }

        var byLoss = bound.ToLookup(snapshot => inventory.Refill.Contains(ClassOf(snapshot)));
        return plan with
        {
            Fills = [.. byLoss[true].Select(snapshot => new VolumeFill(snapshot, snapshot.Name, FillMode.LostStorage))],
            Reattached = [.. byLoss[false].Select(snapshot => snapshot.Volume)],
            Skipped =
            [
                .. plan.Skipped,
                .. byLoss[false]
                    .Select(snapshot =>
                        Reattached(snapshot, "volumes.reattach in the inventory names its storage class")
                    ),
            ],
            Superseded = plan.Superseded + snapshots.Count - bound.Count,
        };
    }

    public static string RefillHint(string claim) =>
        $"if its storage is lost, give it a new volume with the stored files: `dr-restore restore pvc/{claim} --refill`";

    public static Finding Reattached(VolumeSnapshot snapshot, string why) =>
        new(
            Severity.Notice,
            Codes.Volumes.Reattached,
            snapshot.Name,
            $"keeps the files of its surviving storage, because {why}",
            $"to replace them with those of the point, stop its pods and run `dr-restore restore pvc/{snapshot.Name} --overwrite`"
        );

    /// <summary>Refuses a claim that the cluster would give no volume, so that its workload is not restored without its files.</summary>
    /// <param name="classes">The cluster's StorageClass objects.</param>
    /// <exception cref="DrException">It would get none (<see cref="ErrorCode.Usage"/>).</exception>
    public static void RequireProvisioner(VolumeFill fill, IReadOnlyList<JsonObject> classes, ClusterStorage cluster)
    {
        var name = fill.Request.TextAt("storageClassName")!;
        var provisioning = classes
            .Where(item => item.TextAt("provisioner") != "kubernetes.io/no-provisioner")
            .Select(item => item.TextAt("metadata", "name"))
            .ToList();
        if (
            !provisioning.Contains(name)
            && !cluster.Volumes.Any(volume =>
                (volume.StorageClass ?? "") == name && volume.Content.At("spec", "claimRef") is null
            )
        )
        {
            throw new DrException(
                ErrorCode.Usage,
                $"cannot restore the files of {fill.Claim}: the cluster cannot provide a volume of the storage class {(name.Length > 0 ? name : PlannedClaim.NoClass)}",
                $"create a PersistentVolume or that class; or add --storage-class '{ClassOf(fill.Snapshot)}={provisioning.FirstOrDefault() ?? "CLASS"}' (in an inventory: objects.storageClasses); or add --no-files"
            );
        }
    }

    public static Decision DecisionOf(RestorePlan plan, VolumeFill fill) =>
        new(
            $"volume {fill.Snapshot.Name}",
            $"{HumanText.Size(fill.Snapshot.Bytes)} of {HumanText.Time(plan.Volumes?.MomentOf(fill.Snapshot) ?? fill.Snapshot.CapturedAt)} into {(fill.IsNew ? "a NEW volume for" : "the volume of")} {fill.Claim}",
            fill.Mode == FillMode.LostStorage ? "its storage is to be refilled; its pods wait until that is done"
                : fill.Replaces
                    ? $"a helper pod mounts it; {WriteDecisions.OfRestore(plan.RequiredVolumes, fill.Snapshot, $"its directory .dr-before-{plan.Run}")}"
                : "a helper pod mounts it; if it holds data, it is left as it is"
        );
}
