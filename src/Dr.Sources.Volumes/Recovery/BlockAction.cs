using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Wording;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Deletes the PersistentVolume objects of lost storage. Their claims stay, and no pod of theirs starts until they are refilled.</summary>
internal sealed class BlockAction(HostSet hosts, TargetApi api) : IStepAction
{
    public string Name => VolumesSteps.Block;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        using var client = await api.ConnectAsync(cancellationToken);
        var (objects, blocked, findings) = (
            new VolumeObjects(client, context.Folder),
            new List<string>(),
            new List<Finding>()
        );
        var nodes = await Task.WhenAll(
            context.Plan.Inventory.Hosts.Select(async host =>
                (host.Name, Mounts: await ReadMountsAsync(host, cancellationToken))
            )
        );
        foreach (var fill in context.Plan.RequiredVolumes.Fills)
        {
            if (
                (await client.FindAsync(VolumeObjects.ClaimOf(fill.Claim), cancellationToken)).TextAt(
                    "spec",
                    "volumeName"
                )
                is not { } name
            )
            {
                findings.Add(
                    new Finding(
                        Severity.Warning,
                        Codes.Volumes.NotRestored,
                        fill.Claim,
                        "was not restored: the restored cluster has no such bound claim",
                        $"restore it with `dr-restore restore pvc/{fill.Claim}`"
                    )
                );
            }
            // Its storage has survived, with newer data than the point.
            else if (Array.Find(nodes, node => node.Mounts?.Find(name, null) is not null).Name is { } survivor)
            {
                findings.Add(FillPlanner.Reattached(fill.Snapshot, $"it is still mounted on {survivor}"));
            }
            else
            {
                await BlockAsync(client, objects, name, cancellationToken);
                blocked.Add(fill.Claim);
            }
        }

        return StepOutcome.With(
            $"{HumanText.Count(blocked.Count, "claim")} without a volume",
            new BlockedClaims(blocked),
            findings
        );
    }

    private static async Task BlockAsync(
        ApiClient client,
        VolumeObjects objects,
        string volume,
        CancellationToken cancellationToken
    )
    {
        var name = VolumeObjects.NameOf(volume);
        if (await client.FindAsync(name, cancellationToken) is { } lost)
        {
            await objects.SaveAsync(name, lost, cancellationToken);
            await objects.DeleteAsync(name, cancellationToken);
        }

        // The driver cannot detach a volume whose object is gone.
        foreach (var attachment in await objects.ListAttachmentsAsync(volume, cancellationToken))
        {
            await objects.DeleteAsync(attachment, cancellationToken);
        }
    }

    private async Task<KubeletMounts?> ReadMountsAsync(HostEntry host, CancellationToken cancellationToken)
    {
        try
        {
            return await KubeletMounts.ReadAsync(hosts[host.Name], null, cancellationToken);
        }
        catch (HostException exception) when (host.IsSpare && exception.IsUnreachable)
        {
            return null;
        }
    }
}

/// <param name="Claims">Each as <c>NAMESPACE/CLAIM</c>.</param>
internal sealed record BlockedClaims(IReadOnlyList<string> Claims);
