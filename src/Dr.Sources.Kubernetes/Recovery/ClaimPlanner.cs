using System.Globalization;
using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Decides which volume each restored claim gets in a running cluster.</summary>
/// <param name="captured">The PersistentVolumes of the point, by name.</param>
internal sealed class ClaimPlanner(
    ApiClient client,
    ObjectsInventory inventory,
    IReadOnlyDictionary<string, JsonObject> captured,
    bool isSameCluster,
    DateTimeOffset? capturedAt
)
{
    public NewPlacement Placement { get; init; } = NewPlacement.None;

    /// <exception cref="DrException">The claim or its volume is still being deleted.</exception>
    public async Task<PlannedClaim> PlanAsync(SelectedObject claim, CancellationToken cancellationToken)
    {
        var original = claim.Content.TextAt("spec", "volumeName");
        var planned = new PlannedClaim(PathOf(claim.Captured), PathOf(claim.Name), ClaimBinding.Provision, null)
        {
            Request = PlannedClaim.RequestOf(claim.Content!, inventory.StorageClasses),
            InClone = inventory.Clones?.FirstOrDefault(clone => clone.Original == claim.Captured.Namespace),
            OldVolume = isSameCluster ? null : captured.GetValueOrDefault(original ?? ""),
        };
        var live = await client.FindAsync(claim.Name, cancellationToken);
        planned = planned with { Terminating = await FindTerminatingAsync(claim.Name, live, cancellationToken) };

        // A claim that an earlier run has left held is planned like a missing one. It needs files, even if the point saw it unbound.
        planned = planned with
        {
            WasUnbound = original is null && !HeldClaims.IsHeld(live),
        };
        if (live is not null && !HeldClaims.IsHeld(live))
        {
            if (inventory is { Kind.ExaminesTarget: true, Volumes: VolumeMode.Fill })
            {
                var request = PlannedClaim.RequestOf(live, inventory.StorageClasses);
                return planned with
                {
                    Binding = ClaimBinding.Replace,
                    Request = request,
                    WasUnbound = original is null && live.TextAt("spec", "volumeName") is null,
                };
            }

            var bound = live.TextAt("spec", "volumeName");
            var volume = bound is null ? null : await SurvivingVolumes.FindAsync(client, bound, cancellationToken);
            var former =
                original is not null && inventory.Kind.ExaminesTarget && isSameCluster && !claim.IsCopy
                    ? await FindFormerAsync(original, live, volume, cancellationToken)
                    : null;
            return planned with
            {
                Binding = ClaimBinding.Exists,
                Volume = bound,
                Content = volume,
                Former = former,
                IsInstalledAgain =
                    (former is not null || (inventory.IsElsewhere && bound is not null))
                    && live.Annotation(HeldClaims.Restored) is null
                    && live.Annotation(HeldClaims.RefilledBy) is null,
            };
        }

        var keepsClass = planned.Request.TextAt("storageClassName") == PlannedClaim.ClassOf(claim.Content!);
        return original is not null && inventory.Volumes == VolumeMode.Keep && keepsClass
            ? await WithOwnVolumeAsync(claim, planned, original, cancellationToken)
            : planned;
    }

    private async Task<TerminatingClaim?> FindTerminatingAsync(
        ObjectName name,
        JsonObject? live,
        CancellationToken cancellationToken
    )
    {
        if (
            inventory.Kind.ExaminesTarget
            && Terminations.IsTerminating(live)
            && live.TextAt("status", "phase") == "Bound"
            && await SurvivingVolumes.FindAsync(client, live.TextAt("spec", "volumeName")!, cancellationToken)
                is { } volume
        )
        {
            await Terminations.RefuseAsync(client, ObjectName.Of(ApiTypes.Volumes, volume), volume, cancellationToken);
            var definition = DecodedObjects.Stripped(name, live!.DeepClone().AsObject());
            definition.RemoveWithin(
                "metadata",
                "deletionTimestamp",
                "deletionGracePeriodSeconds",
                "ownerReferences",
                "finalizers"
            );
            return new(live.TextAt("metadata", "uid")!, definition, Terminations.PolicyOf(volume)!);
        }

        await Terminations.RefuseAsync(client, name, live, cancellationToken);
        return null;
    }

    /// <summary>Binds a new claim to the volume that has survived, or to one made from the captured volume, if that is safe.</summary>
    private async Task<PlannedClaim> WithOwnVolumeAsync(
        SelectedObject claim,
        PlannedClaim planned,
        string original,
        CancellationToken cancellationToken
    )
    {
        var name = claim.IsCopy ? $"{original}-{claim.Name.Namespace}" : original;
        if (await SurvivingVolumes.FindAsync(client, name, cancellationToken) is { } survivor)
        {
            return await SurvivingVolumes.IsFreeForAsync(client, survivor, planned, cancellationToken)
                ? planned with
                {
                    Binding = ClaimBinding.Reattach,
                    Volume = name,
                    Content = survivor,
                    HasSurvived = HasSurvived(survivor),
                }
                : planned;
        }

        // A disk outlives its PersistentVolume only if it is retained, and must not be attached to a copy or in another cluster.
        if (
            captured.GetValueOrDefault(original) is not { } template
            || Placement.PrefersNew(template)
            || (
                PlannedChanges.DirectoryOf(template) is null
                && (
                    claim.IsCopy
                    || !isSameCluster
                    || template.TextAt("spec", "persistentVolumeReclaimPolicy") != "Retain"
                )
            )
        )
        {
            return planned;
        }

        planned = planned with
        {
            Binding = ClaimBinding.Create,
            Volume = name,
            Template = original,
            Content = template.DeepClone().AsObject(),
        };
        PlannedChanges.Reserve(planned.Content, planned);
        NodeNames.Apply(planned.Content, Placement.Nodes);
        if (claim.IsCopy)
        {
            await RefuseTakenAsync(planned, claim.Name.Namespace!, cancellationToken);
        }

        return planned;
    }

    /// <param name="volume">The one that the claim has now.</param>
    private async Task<FormerVolume?> FindFormerAsync(
        string name,
        JsonObject claim,
        JsonObject? volume,
        CancellationToken cancellationToken
    )
    {
        static string StorageOf(JsonObject? volume) =>
            $"{volume.At("spec", "csi", "volumeHandle")} {volume.At("spec", "nfs", "server")} {volume.At("spec", "nfs", "path")} {volume.At("spec", "hostPath", "path")} {volume.At("spec", "local", "path")}";

        var former = captured.GetValueOrDefault(name);
        return volume.TextAt("metadata", "name") == name
            ? former is null || StorageOf(former) == StorageOf(volume)
                ? null
                : new(name, IsRetained: false)
            : claim.Annotation(HeldClaims.RefilledBy) is not null
                ? new(name, IsRetained: false)
                : await SurvivingVolumes.FindAsync(client, name, cancellationToken) is not null
                    ? new(name, IsRetained: true)
                    : new(name, former.TextAt("spec", "persistentVolumeReclaimPolicy") == "Retain");
    }

    // A volume that is newer than the restored state may have been deployed again under the same name.
    private bool HasSurvived(JsonObject volume) =>
        isSameCluster
        && DateTimeOffset.Parse(volume.TextAt("metadata", "creationTimestamp")!, CultureInfo.InvariantCulture)
            <= capturedAt;

    private async Task RefuseTakenAsync(PlannedClaim claim, string space, CancellationToken cancellationToken)
    {
        static string? DirectoryOf(JsonObject volume) =>
            PlannedChanges.DirectoryOf(volume).TextAt("path") is { } path ? $"{path.TrimEnd('/')}/" : null;

        var wanted = DirectoryOf(claim.Content!)!;
        var owners = await client.ListAsync(
            ApiTypes.Volumes,
            volume =>
                volume.TextAt("spec", "claimRef", "namespace") != space
                && DirectoryOf(volume) is { } other and not "/"
                && (
                    other.StartsWith(wanted, StringComparison.Ordinal)
                    || wanted.StartsWith(other, StringComparison.Ordinal)
                )
                    ? volume.TextAt("metadata", "name")
                    : null,
            cancellationToken
        );
        if (owners.OfType<string>().FirstOrDefault() is { } owner)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"will not restore the claim {claim.Name}: its directory {wanted.TrimEnd('/')} would overlap that of the PersistentVolume {owner}",
                "choose another name for the clone, or give it new volumes with --storage-class"
            );
        }
    }

    private static string PathOf(ObjectName claim) => $"{claim.Namespace}/{claim.Name}";
}
