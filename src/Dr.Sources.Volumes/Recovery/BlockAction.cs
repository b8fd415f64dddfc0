using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.NodeAccess;
using Dr.Infrastructure.Wording;
using Dr.LiveCluster.Rebuild;
using Dr.Recovery.Running;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Deletes the PersistentVolume objects of lost storage. Their claims stay, and no pod of theirs starts until they are refilled.</summary>
internal sealed class BlockAction(HostSet hosts, TargetApi api) : IStepAction
{
    public string Name => RebuildSteps.Block;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        using var client = await api.ConnectAsync(cancellationToken);
        var objects = new VolumeObjects(client, context.Folder);
        var blocked = new List<string>();
        var findings = new List<Finding>();
        // If the user has started the nodes, pods are running already, and a driver may have given them empty volumes.
        var hasStarted = context.Ended.ContainsKey(RebuildSteps.Mounts);
        var survivors = hasStarted
            ? context.Facts<SurvivingMounts>(RebuildSteps.Mounts)
            : await new MountsAction(hosts).ReadAsync(context.Plan, cancellationToken);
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
            else if (survivors.Hosts.TryGetValue(name, out var survivor))
            {
                findings.Add(FillPlanner.Reattached(fill.Snapshot, $"it is still mounted on {survivor}"));
            }
            else
            {
                await BlockAsync(client, objects, name, cancellationToken);
                findings.AddRange(hasStarted ? await StopPodsAsync(client, fill.Claim, cancellationToken) : []);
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

    // A kubelet keeps the volume that it has seen first, so the pod must be created again.
    private static async Task<List<Finding>> StopPodsAsync(
        ApiClient client,
        string claim,
        CancellationToken cancellationToken
    )
    {
        var name = VolumeObjects.ClaimOf(claim);
        var lost = new List<Finding>();
        foreach (
            var pod in (
                await client.ListPodsAsync(name.Namespace, ("fieldSelector", "spec.nodeName!="), cancellationToken)
            ).OfType<JsonObject>()
        )
        {
            if (
                pod.ListAt("spec", "volumes")
                    .Any(volume => volume.TextAt("persistentVolumeClaim", "claimName") == name.Name)
            )
            {
                await client.DeleteAsync(ObjectName.Of(ApiTypes.Pods, pod), cancellationToken, isGraceful: true);
                lost.AddRange(
                    RemoveNodesAction.LostPod(pod) is { } bare
                        ?
                        [
                            bare with
                            {
                                Message =
                                    $"the pod {bare.Subject} was deleted because it had started on the lost volume of {claim}, and no controller recreates it",
                            },
                        ]
                        : []
                );
            }
        }

        return lost;
    }
}

/// <param name="Claims">Each as <c>NAMESPACE/CLAIM</c>.</param>
internal sealed record BlockedClaims(IReadOnlyList<string> Claims);
