using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Sources.Volumes.Cluster;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>
/// The claim through which the helper pod mounts the volume of a held claim. It borrows the volume, which is retained meanwhile, so
/// deleting this claim never deletes data. Each method can be repeated.
/// </summary>
/// <param name="claim">The held one, as <c>NAMESPACE/CLAIM</c>.</param>
internal sealed class TemporaryClaim(ApiClient api, VolumeObjects objects, ObjectName name, string claim)
{
    private const string For = "dr-restore/for";
    private const string Policy = "dr-restore/reclaim-policy";
    private static readonly TimeSpan s_binding = TimeSpan.FromSeconds(10);

    /// <summary>Removes the temporary claims and helper pods that other runs have left for the same claim.</summary>
    public async Task RemoveOthersAsync(CancellationToken cancellationToken)
    {
        var others = await new ObjectList(api, ApiTypes.Claims, name.Namespace).SelectAsync(
            found => found.Annotation(For) == claim ? ObjectName.Of(ApiTypes.Claims, found) : null,
            cancellationToken
        );
        foreach (var other in others.OfType<ObjectName>().Where(other => other != name))
        {
            await new HelperPod(api, other with { Type = ApiTypes.Pods }).RemoveAsync(cancellationToken);
            await api.DeleteAsync(other, cancellationToken);
        }
    }

    /// <param name="held">The claim whose request it repeats.</param>
    /// <param name="volume">Null to let the cluster choose or provision one.</param>
    public async Task CreateAsync(JsonObject held, string? volume, CancellationToken cancellationToken)
    {
        // That of an earlier attempt is used again, unless that attempt has deleted it.
        if (
            await objects.AwaitAsync(
                name,
                found => found.At("metadata", "deletionTimestamp") is null,
                cancellationToken
            )
            is not null
        )
        {
            return;
        }

        var request = PlannedClaim.RequestOf(held, new Dictionary<string, string>());
        if (volume is not null)
        {
            await RetainAsync(volume, cancellationToken);
            await PointAsync(volume, name, null, cancellationToken);
            // The controller binds a new claim at once only if it has seen that change.
            await objects.AwaitAsync(
                VolumeObjects.NameOf(volume),
                found => found.TextAt("status", "phase") is null or "Available",
                cancellationToken
            );
            request["volumeName"] = volume;
        }

        var metadata = new JsonObject { ["annotations"] = new JsonObject { [For] = claim } };
        await objects.CreateAsync(
            name,
            new JsonObject { ["metadata"] = metadata, ["spec"] = request },
            cancellationToken
        );
        // If a provisioner updates the volume at the same time, the controller tries again only after 15 seconds, or when the claim changes.
        for (var poll = new Poll(api.Clock, s_binding); volume is not null && await poll.NextAsync(cancellationToken); )
        {
            if ((await api.FindAsync(name, cancellationToken)).TextAt("status", "phase") != "Pending")
            {
                return;
            }

            await objects.AnnotateAsync(name, new() { ["dr-restore/waiting"] = $"{poll.Elapsed}" }, cancellationToken);
        }
    }

    /// <summary>Marks a volume as borrowed.</summary>
    /// <exception cref="DrException">It does not exist, or belongs to another claim.</exception>
    public async Task RetainAsync(string volume, CancellationToken cancellationToken)
    {
        var found = await ReadAsync(volume, cancellationToken);
        var annotations = new JsonObject
        {
            [HeldClaims.LentBy] = claim,
            [Policy] = found.Annotation(Policy) ?? found.TextAt("spec", "persistentVolumeReclaimPolicy"),
        };
        await objects.AnnotateAsync(VolumeObjects.NameOf(volume), annotations, cancellationToken);
        await objects.RetainAsync(volume, cancellationToken);
    }

    /// <summary>Makes the volume name the held claim.</summary>
    /// <inheritdoc cref="RetainAsync"/>
    public async Task ReturnAsync(string volume, JsonObject held, CancellationToken cancellationToken)
    {
        await RetainAsync(volume, cancellationToken);
        await PointAsync(volume, VolumeObjects.ClaimOf(claim), held.TextAt("metadata", "uid"), cancellationToken);
    }

    /// <summary>Gives a volume that was returned its reclaim policy back, and deletes this claim.</summary>
    /// <param name="former">The claim's earlier volume, whose labels and retention apply to this one; null for none.</param>
    public async Task EndAsync(string volume, JsonObject? former, CancellationToken cancellationToken)
    {
        if (
            await api.FindAsync(VolumeObjects.NameOf(volume), cancellationToken) is { } found
            && found.Annotation(Policy) is { } policy
        )
        {
            var labels = former
                .ObjectAt("metadata", "labels")
                ?.Where(label => found.Label(label.Key) is null)
                .ToDictionary();
            var annotations = new JsonObject { [HeldClaims.LentBy] = null, [Policy] = null };
            await api.PatchAsync(
                VolumeObjects.NameOf(volume),
                new
                {
                    Metadata = new { Labels = labels, Annotations = annotations },
                    Spec = new
                    {
                        PersistentVolumeReclaimPolicy = former.TextAt("spec", "persistentVolumeReclaimPolicy")
                        == "Retain"
                            ? "Retain"
                            : policy,
                    },
                },
                cancellationToken
            );
        }

        await api.DeleteAsync(name, cancellationToken);
    }

    private async Task<JsonObject> ReadAsync(string volume, CancellationToken cancellationToken)
    {
        var found = await api.FindAsync(VolumeObjects.NameOf(volume), cancellationToken);
        var owner = found.At("spec", "claimRef") is { } reference
            ? $"{reference.TextAt("namespace")}/{reference.TextAt("name")}"
            : claim;
        return
            found is not null
            && (
                owner == claim
                || owner == $"{name.Namespace}/{name.Name}"
                || found.Annotation(HeldClaims.LentBy) == claim
            )
            ? found
            : throw new DrException(
                ErrorCode.Failed,
                $"cannot restore the volume {claim}: its PersistentVolume {volume} {(found is null ? "does not exist" : $"now belongs to {owner}")}",
                "restore the claim again, in a new run"
            );
    }

    private Task PointAsync(string volume, ObjectName to, string? uid, CancellationToken cancellationToken)
    {
        var reference = new JsonObject
        {
            ["namespace"] = to.Namespace,
            ["name"] = to.Name,
            ["uid"] = uid,
            ["resourceVersion"] = null,
        };
        return api.PatchAsync(
            VolumeObjects.NameOf(volume),
            new { Spec = new { ClaimRef = reference } },
            cancellationToken
        );
    }
}
