using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Gives PersistentVolumes that have outlived their claims back to them.</summary>
internal static class SurvivingVolumes
{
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
                && await FindAsync(client, claim.Volume!, cancellationToken) is { } volume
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

    public static async Task<bool> IsFreeForAsync(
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

    public static Task<JsonObject?> FindAsync(ApiClient client, string name, CancellationToken cancellationToken) =>
        client.FindAsync(new ObjectName(ApiTypes.Volumes, null, name), cancellationToken);

    private static ObjectName NameOf(PlannedClaim claim) =>
        new(ApiTypes.Claims, ClaimName.Of(claim.Name).Namespace, ClaimName.Of(claim.Name).Name);
}
