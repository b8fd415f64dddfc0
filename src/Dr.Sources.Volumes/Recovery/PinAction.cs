using Dr.Infrastructure.Wording;
using Dr.Recovery.Running;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Before nodes join or are removed, changes the affinity of each volume whose pod could otherwise start without its files.</summary>
internal sealed class PinAction(TargetApi api) : IStepAction
{
    public string Name => RebuildSteps.Pin;

    public bool RerunOnResume => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        // In the plan of an earlier release, the files are in place already.
        var gates = context.Ended.ContainsKey(RebuildSteps.Close)
            ? context.Facts<VolumeGates>(RebuildSteps.Close)
            : null;
        var targets = context
            .Plan.RequiredVolumes.Targets.Where(target =>
                api.IsKnown && (IsLoose(target) || gates?.IsOpen(target) == true)
            )
            // A host that does not answer now may have got its files since this step first ran.
            .Where(target => context.Before is null || gates?.States[target.Volume] != GateState.Unknown)
            .ToList();
        using var client = targets.Count == 0 ? null : await api.ConnectAsync(cancellationToken);
        foreach (var target in targets)
        {
            // One that names its old node keeps its pod from the new one. That pod may even be running.
            var current = await client!.FindAsync(VolumeObjects.NameOf(target.Volume), cancellationToken);
            var namesOldNode =
                target.Moves && current is not null && new ClusterVolume(current).NamedNode == target.Node;
            var waits = gates?.IsOpen(target) == true && (IsLoose(target) || !namesOldNode);
            await new AffinityChange(client!, context.Folder).RunAsync(
                target,
                IsLoose(target),
                waits,
                cancellationToken
            );
        }

        return StepOutcome.Of(HumanText.Count(targets.Count, "volume"));
    }

    // Its pod would be scheduled on any node as soon as its old node is removed.
    private static bool IsLoose(VolumeTarget target) => target is { Moves: true, Snapshot.IsPinned: false };
}
