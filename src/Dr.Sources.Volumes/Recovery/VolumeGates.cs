using System.Collections.Concurrent;
using Dr.Infrastructure.Hosts;
using Dr.Recovery;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>What keeps the pods of a rebuilt cluster from each directory of a node, until that has its files.</summary>
/// <param name="States">By PersistentVolume.</param>
internal sealed record VolumeGates(IReadOnlyDictionary<string, GateState> States)
{
    /// <summary>Works on the hosts side by side. A worker that cannot be reached costs only the applications that have a volume there.</summary>
    public static async Task<VolumeGates> ReadAsync(
        RestorePlan plan,
        Func<VolumeTarget, NodeVolume, Task<GateState>> read
    )
    {
        var states = new ConcurrentDictionary<string, GateState>();
        await Task.WhenAll(
            plan.RequiredVolumes.Targets.GroupBy(target => plan.Inventory.Host(target.Host)).Select(ReadHostAsync)
        );
        return new(states);

        async Task ReadHostAsync(IGrouping<HostEntry, VolumeTarget> targets)
        {
            var isDown = false;
            foreach (var target in targets)
            {
                try
                {
                    states[target.Volume] = isDown
                        ? GateState.Unknown
                        : await read(target, new(plan.Run, target, targets.Key.Directory));
                }
                catch (HostException exception)
                    when (MovesFromNode(target) || (targets.Key.IsSpare && exception.IsUnreachable))
                {
                    (states[target.Volume], isDown) = (
                        GateState.Unknown,
                        exception.IsUnreachable && targets.Key.IsSpare
                    );
                }
            }
        }
    }

    /// <summary>Whether nothing on its node keeps a pod from it.</summary>
    public bool IsOpen(VolumeTarget target) =>
        States[target.Volume] is GateState.Open or GateState.OpenOnNode or GateState.Unknown;

    /// <summary>The volumes on which a pod could start before Dr can change their PersistentVolumes.</summary>
    public IEnumerable<VolumeTarget> Unguarded(RestorePlan plan, bool hasApi) =>
        plan.RequiredVolumes.Targets.Where(target =>
            States[target.Volume] is GateState.Open or GateState.OpenOnNode
            && !MovesFromNode(target)
            && !(hasApi && States[target.Volume] == GateState.Open && RebuildSteps.JoinsLater(plan, target.Host))
        );

    private static bool MovesFromNode(VolumeTarget target) => target is { Moves: true, Snapshot.IsPinned: true };
}

internal enum GateState
{
    /// <summary>Its host has not answered.</summary>
    Unknown,

    /// <summary>It has its files, from the point or because they have survived.</summary>
    Filled,

    /// <summary>It was empty, and a container uses it or it has other files now. It is left as it is.</summary>
    Taken,

    /// <summary>A link is in its place.</summary>
    Closed,

    /// <summary>It is a mount point, or has other files.</summary>
    Open,

    /// <summary>The same, on a machine that is a node already.</summary>
    OpenOnNode,
}
