using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Recovery.Running;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Recovery;

namespace Dr.Sources.Kubernetes.Rollbacks;

/// <summary>Checks that the started pods run the code of the restored state, and not only its image names.</summary>
internal sealed class ImagesAction(TargetCluster target) : IStepAction
{
    public string Name => RollbackSteps.Images;

    public bool RerunOnResume => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        // Other code may have migrated the files, whatever runs now.
        if (context.Before is { Findings: [_, ..] } before)
        {
            return before;
        }
        using var client = await target.ConnectAsync(cancellationToken);
        var changes = RollbackChanges.Of(context);
        var owners = changes.PodOwners.Union(context.Facts<ListedWorkloads>(ObjectsSteps.Workloads).Written.Values);
        var pods = await ApplicationPods.ReadAsync(
            client,
            context.Plan.Inventory.Rollback!,
            [.. owners],
            cancellationToken
        );
        var started = pods.ImagesAt(client.Clock.GetUtcNow());

        // A pod that has not started yet is expected to get what its predecessor had.
        var pending = changes.RunningAgain.Where(earlier => !started.Exists(run => run.Image == earlier.Image));
        var moved = MovedTag.Find(context.Plan, started.Concat(pending));
        return StepOutcome.Of(HumanText.Count(started.Count, "image"), FindingList.Shorten(moved.Select(Moved)));
    }

    private static Finding Moved(MovedTag tag) =>
        new(
            Severity.Warning,
            Codes.Objects.KeptDiffers,
            $"image {tag.Image}",
            tag.Message,
            $"if the version matters, point the tag at {tag.Wanted}, in its registry and on the nodes, and repeat the rollback"
        );
}
