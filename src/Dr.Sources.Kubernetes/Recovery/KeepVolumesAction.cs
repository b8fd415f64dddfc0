using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Recovery.Running;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>
/// Takes back the deletion of claims that still have their volumes. Kubernetes cannot cancel a deletion, so each claim is created again
/// while its volume is retained. Pods that have mounted it keep running. It can be killed at any moment, and repeated.
/// </summary>
internal sealed class KeepVolumesAction(TargetCluster target) : IStepAction
{
    private const string Protection = "kubernetes.io/pvc-protection";

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(40);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(200);

    public string Name => ObjectsSteps.KeepVolumes;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        using var client = await target.ConnectAsync(cancellationToken);
        var claims = context.Plan.Claims!.Select(claim => claim.Terminating).OfType<TerminatingClaim>().ToList();

        // All disks are safe before anything waits or fails.
        await Task.WhenAll(claims.Select(claim => RetainAsync(client, claim, cancellationToken)));
        await Task.WhenAll(claims.Select(claim => RecreateAsync(client, claim, cancellationToken)));
        return StepOutcome.Of(
            $"{HumanText.Count(claims.Count, "claim")} created again",
            [.. claims.Where(claim => claim.ReclaimPolicy != Terminations.Retain).Select(Retained)]
        );
    }

    private static ObjectName VolumeOf(TerminatingClaim claim) =>
        new(ApiTypes.Volumes, null, claim.Definition.TextAt("spec", "volumeName")!);

    private static ObjectName NameOf(TerminatingClaim claim) => ObjectName.Of(ApiTypes.Claims, claim.Definition);

    private static async Task RetainAsync(ApiClient client, TerminatingClaim claim, CancellationToken cancellationToken)
    {
        var volume = await client.FindAsync(VolumeOf(claim), cancellationToken);
        if (volume is not null)
        {
            await client.PatchAsync(
                VolumeOf(claim),
                new { Spec = new { PersistentVolumeReclaimPolicy = Terminations.Retain } },
                cancellationToken
            );
        }

        if (
            Terminations.IsTerminating(volume)
            || (Terminations.PolicyOf(volume) != Terminations.Retain && volume.TextAt("status", "phase") != "Bound")
        )
        {
            throw new DrException(
                ErrorCode.Failed,
                $"cannot keep the volume of {NameOf(claim)}: the claim was removed after the plan was made, and the cluster may have deleted its disk",
                "run the command again, for a new plan"
            );
        }
    }

    private static async Task RecreateAsync(
        ApiClient client,
        TerminatingClaim claim,
        CancellationToken cancellationToken
    )
    {
        var name = NameOf(claim);
        var live = await client.FindAsync(name, cancellationToken);
        if (live.TextAt("metadata", "uid") == claim.Uid)
        {
            var others = live.ListAt("metadata", "finalizers").Select(entry => entry.AsText()).Except([Protection]);
            await client.PatchAsync(name, new { Metadata = new { claim.Uid, Finalizers = others } }, cancellationToken);
            live = await AwaitAsync(
                client,
                name,
                found => found.TextAt("metadata", "uid") != claim.Uid,
                cancellationToken
            );
        }

        await Terminations.RefuseAsync(client, name, live, cancellationToken);
        if (live.TextAt("spec", "volumeName") is { } other && other != VolumeOf(claim).Name)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"cannot give {VolumeOf(claim)} back to {name}: another client has created the claim again, with the volume {other}",
                "the old volume is retained; run the command again for the steps to get it back"
            );
        }

        if (live.TextAt("status", "phase") != "Bound")
        {
            await SurvivingVolumes.ReserveAsync(client, VolumeOf(claim).Name, name, cancellationToken);
        }

        if (live is null)
        {
            await new ObjectWriter(client).CreateAsync(name, claim.Definition, cancellationToken);
        }

        // The verification reports a claim that cannot be bound.
        await AwaitAsync(client, name, found => found.TextAt("status", "phase") == "Bound", cancellationToken);
    }

    // The policy stays, because whatever has deleted the claim may do so again.
    private static Finding Retained(TerminatingClaim claim) =>
        new(
            Severity.Notice,
            Codes.Volumes.Kept,
            $"{NameOf(claim)}",
            $"has its volume {VolumeOf(claim).Name} back, whose reclaim policy is now Retain instead of {claim.ReclaimPolicy}",
            "set spec.persistentVolumeReclaimPolicy back only while the claim is Bound"
        );

    private static Task<JsonObject?> AwaitAsync(
        ApiClient client,
        ObjectName name,
        Func<JsonObject?, bool> isDone,
        CancellationToken cancellationToken
    ) =>
        new Poll(client.Clock, s_timeout, s_pause).UntilAsync(
            () => client.FindAsync(name, cancellationToken),
            isDone,
            cancellationToken
        );
}
