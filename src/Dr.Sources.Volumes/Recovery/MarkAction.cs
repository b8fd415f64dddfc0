using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Manifests;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>
/// Records in each restored claim what it has got, and from which cluster. Without any write to the store, the next backup then knows
/// that the change is intended, and that the data of a replaced cluster is back.
/// </summary>
internal sealed class MarkAction(
    RestoreSource.FromPoint source,
    TargetApi api,
    EngineCatalog engines,
    TimeProvider clock
) : IStepAction
{
    private const string Id = "volumes/mark";

    public string Name => Id;

    public bool RerunOnResume => true;

    private RecoveryPoint Point => (source.Base ?? source).Point;

    public static RestorePlan AddTo(RestorePlan plan, TargetApi api)
    {
        if (plan.Volumes?.Destinations().Any() != true || !api.IsKnown)
        {
            return plan;
        }
        var step = new RestoreStep(
            Id,
            "record in the claims what they have got",
            [VolumesSteps.Finish],
            $"remove the annotations {HeldClaims.Restored} and {HeldClaims.RestoredFrom} from them"
        );
        return plan.With([], [step.AfterBarriers(PlanBarrier.Finished)]);
    }

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var volumes = context.Plan.RequiredVolumes;
        var restored = context.Facts<VolumesObservation>(VolumesSteps.Finish).RestoredVolumes;
        var claims = volumes
            .Targets.Select(target => (target.Snapshot, target.Volume, Claim: target.Claim ?? target.Snapshot.Name))
            .Concat(volumes.Fills.Select(fill => (fill.Snapshot, fill.Snapshot.Volume, fill.Claim)))
            .Where(item =>
                restored.Contains(item.Volume) && ClaimName.Of(item.Claim).Namespace != VolumeSnapshot.Unbound
            );
        var marked = 0;
        try
        {
            using var client = await api.ConnectAsync(cancellationToken);
            var target = await ClusterStorage.FindUidAsync(client, cancellationToken);
            foreach (var (snapshot, _, name) in claims)
            {
                var claim = VolumeObjects.ClaimOf(name);
                if (await client.FindAsync(claim, cancellationToken) is not null)
                {
                    var annotations = AnnotationsOf(snapshot, name, target, context.Plan);
                    await client.PatchAsync(claim, new { metadata = new { annotations } }, cancellationToken);
                    marked++;
                }
            }
            return StepOutcome.Of($"{marked} marked");
        }
        catch (ClusterException exception)
        {
            // The files are restored. Without the mark, the next backup only warns more than it should.
            var finding = new Finding(
                Severity.Notice,
                Codes.Volumes.Shrunk,
                "claims",
                $"cannot record the restore in the claims, so their next backup may report it as a loss: {exception.Message}"
            );
            return StepOutcome.Of($"{marked} marked", [finding]);
        }
    }

    /// <param name="target">The uid of the cluster that has the claim; null if it is unknown.</param>
    private Dictionary<string, string?> AnnotationsOf(
        VolumeSnapshot snapshot,
        string claim,
        string? target,
        RestorePlan plan
    )
    {
        var isRebuild = plan.RequiredVolumes.IsRebuild;
        var mark = new RestoreRecord(clock.GetUtcNow(), engines.OutlineOf(snapshot), isRebuild)
        {
            HasLoss = snapshot.Life?.Loss is not null,
            Run = plan.Run,
            State = RestoreRecord.StateOf(snapshot, source.Origin),
        };
        var annotations = new Dictionary<string, string?> { [HeldClaims.Restored] = mark.ToAnnotation() };
        // A copy under another name leaves the original without its data.
        if (claim == snapshot.Name && !isRebuild && target is not null && Point.ClusterUid is { } origin)
        {
            // Null removes the annotation, if the files are from before that restore.
            annotations[HeldClaims.RestoredFrom] =
                target == origin || plan.Inventory.Rollback?.Undoes is not null ? snapshot.RestoredFrom : origin;
        }
        return annotations;
    }
}
