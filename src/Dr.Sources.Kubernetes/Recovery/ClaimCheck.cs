using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Reports claims that were bound at the backup, and that the run created without their data.</summary>
public sealed class ClaimCheck(ApiClient client, ObjectsInventory inventory, RestoreSource source)
{
    public async Task<IReadOnlyList<Finding>> RunAsync(StagedObjects staged, CancellationToken cancellationToken)
    {
        var findings = new List<Finding?>();
        foreach (var claim in staged.Objects.Where(item => item.Name.Type.Name == "persistentvolumeclaims"))
        {
            if (
                staged.Read(claim).TextAt("spec", "volumeName") is not null
                && await client.FindAsync(claim.Name, cancellationToken) is { } live
            )
            {
                findings.Add(
                    live.TextAt("spec", "volumeName") is { } volume
                    && (claim.WasThere || inventory.Volumes == VolumeMode.Keep)
                        ? await CheckBindingAsync(claim.Name, live, volume, cancellationToken)
                        : Empty(claim.Name)
                );
            }
        }
        return [.. findings.OfType<Finding>()];
    }

    private Finding Empty(ObjectName claim) =>
        new(
            Severity.Warning,
            Codes.Objects.ClaimEmpty,
            $"{claim}",
            "asks for a new, empty volume: its files are not restored",
            source is RestoreSource.FromPoint { Point: { HasSharedData: true } point }
                ? "once it is bound, stop its pods and "
                    + inventory.Hint(
                        $"restore {point.Id} with `--only volumes --select PersistentVolumeClaim/{claim.Namespace}/{claim.Name}`",
                        $"run `dr-restore restore PersistentVolumeClaim/{claim.Namespace}/{claim.Name} --from {point.Id} --overwrite`"
                    )
                : "restore its files from their own backup"
                    + inventory.Hint(
                        "; if its disk still exists, delete the new claim while it is still empty, and restore it with objects.volumes: keep",
                        ""
                    )
        );

    private async Task<Finding?> CheckBindingAsync(
        ObjectName claim,
        JsonObject live,
        string volume,
        CancellationToken cancellationToken
    )
    {
        if (live.TextAt("status", "phase") == "Bound")
        {
            return null;
        }
        try
        {
            return await client.FindAsync(new ObjectName(ApiTypes.Volumes, null, volume), cancellationToken) switch
            {
                null => Unbound(
                    "does not exist",
                    "if its disk still exists, "
                        + inventory.Hint(
                            $"restore it with objects.volumes: keep and `--select PersistentVolume/{volume}`",
                            $"run `dr-restore restore PersistentVolume/{volume}`"
                        )
                ),
                var found when found.At("spec", "claimRef") is { } owner && !IsClaim(owner) => Unbound(
                    "is reserved for another or a deleted claim",
                    $"if `kubectl get pv {volume}` shows it as Released, set its spec.claimRef to only the namespace and the name of this claim"
                ),
                _ => null,
            };
        }
        catch (ClusterException exception) when (exception.Kind == ClusterErrorKind.Forbidden)
        {
            return Unbound("this account may not read", "check that the claim becomes Bound");
        }

        bool IsClaim(JsonNode owner) =>
            owner.TextAt("uid") is { } uid
                ? uid == live.TextAt("metadata", "uid")
                : (owner.TextAt("namespace"), owner.TextAt("name")) == (claim.Namespace, claim.Name);

        Finding Unbound(string why, string hint) =>
            new(
                Severity.Warning,
                Codes.Objects.ClaimUnbound,
                $"{claim}",
                $"waits for the PersistentVolume {volume}, which {why}",
                hint
            );
    }
}
