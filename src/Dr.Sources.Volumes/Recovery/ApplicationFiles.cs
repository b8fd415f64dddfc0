using Dr.Recovery.Running;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Transfers;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Gives the volumes of an application their files, with the actions that are separate steps in a running cluster.</summary>
internal sealed record ApplicationFiles(
    VolumeTransfers Transfers,
    StageAction Stage,
    RecoverAction Recover,
    PlaceAction Place,
    FillAction Fill,
    MoveAction Move
)
{
    public IEnumerable<IStepAction> Actions => [Stage, Recover, Place, Fill, Move];

    /// <summary>No directory is put in place until all are verified, and their databases are recovered.</summary>
    public async Task PlaceAsync(NestedSteps steps, CancellationToken cancellationToken)
    {
        var hosts = steps.Context.Plan.RequiredVolumes.Targets.Select(target => target.Host).Distinct().ToList();
        await FollowAsync(steps, OnEachHostAsync(Stage));
        await steps.RunAsync(Recover, null, cancellationToken);
        await OnEachHostAsync(Place);

        Task<StepOutcome[]> OnEachHostAsync(IStepAction action) =>
            Task.WhenAll(hosts.Select(host => steps.RunAsync(action, host, cancellationToken)));
    }

    /// <summary>The directories come first, because the driver of the other volumes may keep its data in one.</summary>
    public async Task<VolumesObservation> RestoreAsync(NestedSteps steps, CancellationToken cancellationToken)
    {
        await PlaceAsync(steps, cancellationToken);
        if (steps.Context.Plan.RequiredVolumes.Fills.Count > 0)
        {
            await FollowAsync(steps, steps.RunAsync(Fill, null, cancellationToken));
        }

        await steps.RunAsync(Move, null, cancellationToken);
        return steps.Context.Facts<VolumesObservation>(Move.Name);
    }

    private Task<T> FollowAsync<T>(NestedSteps steps, Task<T> work) =>
        Transfers.FollowAsync(steps.Context, steps.Context.Plan.RequiredVolumes.Snapshots(), work);
}
