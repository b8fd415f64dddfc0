using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>
/// Marks the claims that have got the files of another cluster. Their next backups record that, so Dr learns that the data of a
/// replaced cluster is back without any write to the store.
/// </summary>
internal sealed class MarkAction(RestoreSource.FromPoint source, TargetApi api) : IStepAction
{
    private const string Id = "volumes/mark";

    public string Name => Id;

    public bool RerunOnResume => true;

    /// <summary>Adds the step if a running cluster gets the files of another one, or its own while it waits for those.</summary>
    public static async Task<RestorePlan> AddAsync(
        RestorePlan plan,
        RestoreSource.FromPoint source,
        TargetApi api,
        CancellationToken cancellationToken
    )
    {
        if (
            plan.Volumes is not { IsRebuild: false } volumes
            || !volumes.Destinations().Any()
            || UidOf(source) is not { } uid
        )
        {
            return plan;
        }
        using var client = await api.ConnectAsync(cancellationToken);
        if (
            await ClusterStorage.FindUidAsync(client, cancellationToken) is not { } target
            || (target == uid && !AwaitsOtherCluster(source))
        )
        {
            return plan;
        }
        var step = new RestoreStep(
            Id,
            "record in the claims which cluster their files are from",
            [VolumesSteps.Finish],
            $"remove the annotation {HeldClaims.RestoredFrom} from them"
        );
        return plan.With([], [step.AfterBarriers(PlanBarrier.Finished)]);
    }

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var volumes = context.Plan.RequiredVolumes;
        var restored = context.Facts<VolumesObservation>(VolumesSteps.Finish).RestoredVolumes;
        // A copy under another name leaves the original without its data.
        var claims = volumes
            .Targets.Select(target => (target.Snapshot, target.Volume, Claim: target.Claim ?? target.Snapshot.Name))
            .Concat(volumes.Fills.Select(fill => (fill.Snapshot, fill.Snapshot.Volume, fill.Claim)))
            .Where(item =>
                restored.Contains(item.Volume) && item.Claim == item.Snapshot.Name && !item.Snapshot.IsUnbound()
            )
            .Select(item => item.Snapshot);
        using var client = await api.ConnectAsync(cancellationToken);
        var isOwnCluster = await ClusterStorage.FindUidAsync(client, cancellationToken) == UidOf(source);
        var marked = 0;
        foreach (var snapshot in claims)
        {
            var claim = VolumeObjects.ClaimOf(snapshot.Name);
            // Null removes the mark, if the files are from before that restore.
            var annotations = new Dictionary<string, string?>
            {
                [HeldClaims.RestoredFrom] = isOwnCluster ? snapshot.RestoredFrom : UidOf(source),
            };
            if (await client.FindAsync(claim, cancellationToken) is not null)
            {
                await client.PatchAsync(claim, new { metadata = new { annotations } }, cancellationToken);
                marked++;
            }
        }
        return StepOutcome.Of($"{marked} marked");
    }

    private static bool AwaitsOtherCluster(RestoreSource.FromPoint source) =>
        (source.Base ?? source).Point.Lives?.Any(life => life.IsAwaited) == true;

    private static string? UidOf(RestoreSource.FromPoint source) => (source.Base ?? source).Point.ClusterUid;
}
