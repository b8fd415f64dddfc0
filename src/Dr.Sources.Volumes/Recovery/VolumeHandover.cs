using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Recovery;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Passes a filled volume from its temporary claim to the real one. It is never released meanwhile, which could delete its data.</summary>
internal sealed class VolumeHandover(ApiClient api, VolumeObjects objects, ObjectName temporary, ObjectName claim)
{
    private static readonly TimeSpan s_detachment = TimeSpan.FromMinutes(10);

    /// <summary>For a claim that is yet to be created. The volume controller prefers a reserved volume to provisioning another.</summary>
    /// <param name="isKept">It has files of its own, so no later run may release it.</param>
    /// <returns>The name of the volume.</returns>
    public async Task<string> ReserveAsync(string volume, bool isKept, RunId run, CancellationToken cancellationToken)
    {
        await ReleaseAbandonedAsync(volume, cancellationToken);
        var name = VolumeObjects.NameOf(volume);
        if (IsTemporary(await api.FindAsync(name, cancellationToken)))
        {
            var reference = new JsonObject
            {
                ["namespace"] = claim.Namespace,
                ["name"] = claim.Name,
                ["uid"] = null,
                ["resourceVersion"] = null,
            };
            await api.PatchAsync(
                name,
                new JsonObject
                {
                    ["metadata"] = new JsonObject
                    {
                        ["annotations"] = new JsonObject { [PlannedClaim.ReservedBy] = isKept ? null : $"{run}" },
                    },
                    ["spec"] = new JsonObject { ["claimRef"] = reference },
                },
                cancellationToken
            );
            // Until the controller has seen the change, it would provision another volume for the claim.
            await objects.AwaitAsync(
                name,
                found => found.TextAt("status", "phase") != "Bound" || found.At("spec", "claimRef", "uid") is not null,
                cancellationToken
            );
        }

        await api.DeleteAsync(temporary, cancellationToken);
        return volume;
    }

    /// <summary>For a claim whose volume is lost. A claim cannot change its volume's name, so the new storage gets an object of that name.</summary>
    /// <returns>That name.</returns>
    /// <exception cref="DrException">The claim is gone, or the volume stays attached.</exception>
    public async Task<string> ReplaceAsync(string volume, RunId run, CancellationToken cancellationToken)
    {
        var (name, lostName) = (
            VolumeObjects.NameOf(volume),
            (await api.FindAsync(claim, cancellationToken)).TextAt("spec", "volumeName")
        );
        var lost =
            (lostName is null ? null : await objects.ReadSavedAsync(lostName, cancellationToken))
            ?? throw Failure(
                "the claim was deleted or replaced during the run",
                $"stop its pods and run `dr-restore restore pvc/{claim.Namespace}/{claim.Name} --overwrite`"
            );
        if (await api.FindAsync(name, cancellationToken) is { } filled)
        {
            await objects.SaveAsync(filled, cancellationToken);
            await api.PatchAsync(
                name,
                new { Spec = new { PersistentVolumeReclaimPolicy = "Retain" } },
                cancellationToken
            );
            // The driver needs the object to detach the volume from the helper pod's node.
            if (
                await new Poll(api.Clock, s_detachment).UntilAsync(
                    () => objects.ListAttachmentsAsync(volume, cancellationToken),
                    found => found.Count == 0,
                    cancellationToken
                )
                is [var left, ..]
            )
            {
                throw Failure($"its new volume is still attached: {left}", "check the driver");
            }

            await objects.DeleteAsync(name, cancellationToken);
        }

        await api.DeleteAsync(temporary, cancellationToken);
        if (await api.FindAsync(VolumeObjects.NameOf(lostName!), cancellationToken) is null)
        {
            var successor =
                await objects.ReadSavedAsync(volume, cancellationToken)
                ?? throw Failure($"its new volume {volume} was deleted", "start a new run");
            foreach (
                var (section, key) in new[]
                {
                    ("metadata", "name"),
                    ("metadata", "labels"),
                    ("spec", "claimRef"),
                    ("spec", "persistentVolumeReclaimPolicy"),
                }
            )
            {
                successor[section]![key] = (lost.At(section, key) ?? successor.At(section, key))?.DeepClone();
            }

            await objects.CreateAsync(successor, cancellationToken);
        }

        await objects.RebindAsync(claim, lostName!, ("dr-restore/refilled", $"{run}"), cancellationToken);
        return lostName!;
    }

    // A killed run may have reserved a volume that no claim has used. The claim could take that instead, with the files of another point.
    private async Task ReleaseAbandonedAsync(string own, CancellationToken cancellationToken)
    {
        foreach (var volume in await api.ListAsync(ApiTypes.Volumes, volume => volume, cancellationToken))
        {
            if (
                volume.TextAt("metadata", "name") is { } name
                && name != own
                && volume.Annotation(PlannedClaim.ReservedBy) is not null
                && volume.At("spec", "claimRef") is { } owner
                && (owner.TextAt("namespace"), owner.TextAt("name"), owner.TextAt("uid"))
                    == (claim.Namespace, claim.Name, null)
            )
            {
                // A reference to a claim that does not exist releases it, and its reclaim policy applies.
                var gone = new
                {
                    temporary.Namespace,
                    Name = $"{temporary.Name}-abandoned",
                    Uid = volume.TextAt("metadata", "uid"),
                };
                await api.PatchAsync(
                    VolumeObjects.NameOf(name),
                    new { Spec = new { ClaimRef = gone } },
                    cancellationToken
                );
            }
        }
    }

    private bool IsTemporary(JsonObject? volume) =>
        (volume.TextAt("spec", "claimRef", "namespace"), volume.TextAt("spec", "claimRef", "name"))
        == (temporary.Namespace, temporary.Name);

    private DrException Failure(string why, string hint) =>
        new(ErrorCode.Failed, $"cannot restore the volume {claim.Namespace}/{claim.Name}: {why}", hint);
}
