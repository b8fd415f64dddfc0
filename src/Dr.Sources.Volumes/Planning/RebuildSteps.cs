using Dr.Infrastructure.Wording;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Planning;

/// <summary>In a rebuild, pods are kept from their volumes, the control plane starts, and then each application has one step. Pure.</summary>
internal static class RebuildSteps
{
    public const string Close = "volumes/close";
    public const string Pin = "volumes/pin";
    public const string Mounts = "volumes/mounts";
    public const string Block = "volumes/block";
    public const string Application = "volumes/application";
    public const string Summary = "volumes/summary";

    private const string ReadOnly = "nothing to undo: it only reads";

    /// <summary>The namespace of a step with the action <see cref="Application"/>.</summary>
    public static string ApplicationOf(RestoreStep step) => step.Id[(Application.Length + 1)..];

    public static IEnumerable<RestoreStep> For(RestorePlan plan, VolumesRestorePlan volumes)
    {
        List<RestoreStep> holding =
        [
            .. volumes.Targets.Count > 0 ? ForDirectories() : [],
            .. volumes.Fills.Count > 0 ? ForLostStorage(plan) : [],
        ];
        var applications = ApplicationOrder
            .Of(volumes.Snapshots(), plan.Inventory.RequiredVolumes.Order)
            .Select(application =>
                new RestoreStep(
                    $"{Application}@{application.Key}",
                    $"restore {(application.Key == VolumeSnapshot.Unbound ? "the volumes without a claim" : application.Key)}, {HumanText.Size(application.Sum(snapshot => snapshot.Bytes))}",
                    Application,
                    [.. holding.Select(step => step.Id)],
                    $"remove the directories .dr-restore-{plan.Run}* beside its volumes, and the pods and claims dr-fill-*"
                ).AfterBarriers(PlanBarrier.StateRestored, PlanBarrier.ApiReady, PlanBarrier.NodesReplaced)
            )
            .ToList();
        var summary = new RestoreStep(
            VolumesSteps.Finish,
            "account for all volumes",
            Summary,
            [.. applications.Select(step => step.Id)],
            ReadOnly
        );
        return
        [
            .. holding,
            .. applications,
            summary
                .AfterBarriers(PlanBarrier.StateRestored)
                .BeforeBarriers(PlanBarrier.WorkloadsCanStart, PlanBarrier.Finished),
        ];
    }

    /// <summary>Whether the run starts the kubelet of that host only after <see cref="Pin"/>. That of a control plane starts the API server.</summary>
    public static bool JoinsLater(RestorePlan plan, string host) =>
        !plan.Inventory.Host(host).Roles.Contains(RoleNames.Master)
        && plan.Steps.Any(step =>
            step.Host == host && (step.Needs.Contains(PlanBarrier.LostVolumesBlocked) || step.After.Contains(Pin))
        );

    private static IEnumerable<RestoreStep> ForDirectories() =>
        [
            new RestoreStep(
                Close,
                "keep pods from starting on empty directories",
                [],
                "remove the link that is in the place of each volume's directory"
            )
                .AfterBarriers(PlanBarrier.Claimed, PlanBarrier.Staged, PlanBarrier.ServicesStopped, PlanBarrier.Fenced)
                .BeforeBarriers(PlanBarrier.HostsPrepared, PlanBarrier.StateRestored),
            BeforePods(new(Pin, "keep pods from other nodes and from empty disks", [Close], VolumesSteps.MoveBack)),
        ];

    private static IEnumerable<RestoreStep> ForLostStorage(RestorePlan plan)
    {
        if (plan.Steps.Any(step => step.IsManual))
        {
            yield return new RestoreStep(Mounts, "note which volumes have survived on the nodes", [], ReadOnly)
                .AfterBarriers(PlanBarrier.Claimed)
                .BeforeBarriers(PlanBarrier.StateRestored);
        }

        yield return BeforePods(new(Block, "keep pods from starting on lost storage", [], VolumesSteps.MoveBack));
    }

    private static RestoreStep BeforePods(RestoreStep step) =>
        step.AfterBarriers(PlanBarrier.StateRestored, PlanBarrier.ApiReady)
            .BeforeBarriers(PlanBarrier.LostVolumesBlocked, PlanBarrier.ReadyToReschedule);
}
