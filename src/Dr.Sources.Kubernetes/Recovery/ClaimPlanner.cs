using System.Globalization;
using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Decides which volume each restored claim gets in a running cluster, and frees the volumes that have survived.</summary>
/// <param name="captured">The PersistentVolumes of the point, by name.</param>
internal sealed class ClaimPlanner(
    ApiClient client,
    ObjectsInventory inventory,
    IReadOnlyDictionary<string, JsonObject> captured,
    bool isSameCluster,
    DateTimeOffset? capturedAt
)
{
    /// <exception cref="DrException">The claim or its volume is still being deleted.</exception>
    public async Task<PlannedClaim> PlanAsync(SelectedObject claim, CancellationToken cancellationToken)
    {
        var original = claim.Content.TextAt("spec", "volumeName");
        var planned = new PlannedClaim(PathOf(claim.Captured), PathOf(claim.Name), ClaimBinding.Provision, null)
        {
            Request = PlannedClaim.RequestOf(claim.Content!, inventory.StorageClasses),
            InClone = inventory.Clones?.FirstOrDefault(clone => clone.Original == claim.Captured.Namespace),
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
            var volume = bound is null ? null : await FindVolumeAsync(client, bound, cancellationToken);
            return planned with
            {
                Binding = ClaimBinding.Exists,
                Volume = bound,
                Content = volume,
                Former =
                    original is not null && inventory.Kind.ExaminesTarget && isSameCluster && !claim.IsCopy
                        ? await FindFormerAsync(original, live, volume, cancellationToken)
                        : null,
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
            && await FindVolumeAsync(client, live.TextAt("spec", "volumeName")!, cancellationToken) is { } volume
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
        if (await FindVolumeAsync(client, name, cancellationToken) is { } survivor)
        {
            return await IsFreeForAsync(client, survivor, planned, cancellationToken)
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
        if (claim.IsCopy)
        {
            await RefuseTakenAsync(planned, claim.Name.Namespace!, cancellationToken);
        }

        return planned;
    }

    /// <summary>Makes each surviving volume available to its claim alone. A released volume still has the uid of the deleted claim.</summary>
    public static async Task ReattachAsync(
        ApiClient client,
        IEnumerable<PlannedClaim> claims,
        CancellationToken cancellationToken
    )
    {
        foreach (var claim in claims.Where(claim => claim.Binding == ClaimBinding.Reattach))
        {
            var name = NameOf(claim);
            if (
                await client.FindAsync(name, cancellationToken) is null
                && await FindVolumeAsync(client, claim.Volume!, cancellationToken) is { } volume
                && await IsFreeForAsync(client, volume, claim, cancellationToken)
            )
            {
                await ReserveAsync(client, claim.Volume!, name, cancellationToken);
            }
        }
    }

    public static async Task ReserveAsync(
        ApiClient client,
        string volume,
        ObjectName name,
        CancellationToken cancellationToken
    )
    {
        var reference = new JsonObject
        {
            ["namespace"] = name.Namespace,
            ["name"] = name.Name,
            ["uid"] = null,
            ["resourceVersion"] = null,
        };
        await new ObjectWriter(client).MergeAsync(
            new ObjectName(ApiTypes.Volumes, null, volume),
            new JsonObject
            {
                ["metadata"] = new JsonObject { ["annotations"] = new JsonObject { [HeldClaims.LentBy] = null } },
                ["spec"] = new JsonObject { ["claimRef"] = reference },
            },
            cancellationToken
        );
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
                : await FindVolumeAsync(client, name, cancellationToken) is not null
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

    private static async Task<bool> IsFreeForAsync(
        ApiClient client,
        JsonObject volume,
        PlannedClaim claim,
        CancellationToken cancellationToken
    )
    {
        var name = ObjectName.Of(ApiTypes.Volumes, volume);
        var owner = volume.At("spec", "claimRef");
        if (
            owner is not null
            && (volume.Annotation(HeldClaims.LentBy) ?? $"{owner.TextAt("namespace")}/{owner.TextAt("name")}")
                != claim.Name
        )
        {
            return false;
        }

        await Terminations.RefuseAsync(client, name, volume, cancellationToken);
        return
            owner.TextAt("uid") is null
            || volume.TextAt("spec", "persistentVolumeReclaimPolicy") == "Retain"
            || volume.TextAt("status", "phase") == "Failed"
            ? true
            : throw new DrException(
                ErrorCode.Failed,
                $"cannot restore the claim {claim.Name} yet: the cluster is about to delete the data of its PersistentVolume {name.Name}",
                await Terminations.PrecautionAsync(client, NameOf(claim), cancellationToken) + "run this command again"
            );
    }

    private static Task<JsonObject?> FindVolumeAsync(
        ApiClient client,
        string name,
        CancellationToken cancellationToken
    ) => client.FindAsync(new ObjectName(ApiTypes.Volumes, null, name), cancellationToken);

    private static string PathOf(ObjectName claim) => $"{claim.Namespace}/{claim.Name}";

    private static ObjectName NameOf(PlannedClaim claim) =>
        new(ApiTypes.Claims, ClaimName.Of(claim.Name).Namespace, ClaimName.Of(claim.Name).Name);
}
