using Dr.Errors;
using Dr.Infrastructure.NodeAccess;
using Dr.Recovery;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Checks the nodes of a rebuild for room, and adds the steps of its applications. Changes nothing.</summary>
internal sealed class RebuildPlanner(HostSet hosts, TargetApi api)
{
    /// <exception cref="DrException">The files do not fit.</exception>
    public async Task<RestorePlan> CompleteAsync(RestorePlan plan, CancellationToken cancellationToken)
    {
        var volumes = plan.RequiredVolumes;
        var spaces = plan.Inventory.Hosts.ToDictionary(host => host.Name, _ => new RebuildSpace());
        var gates = await VolumeGates.ReadAsync(plan, SurveyAsync);
        var unknown = plan.Inventory.RequiredVolumes.Order.Except(
            volumes.Snapshots().Select(snapshot => snapshot.Application())
        );
        return plan.With(
            [
                .. VolumesPlanner.Decisions(plan, volumes),
                .. unknown.Select(name => new Decision(
                    $"application {name}",
                    "IGNORED in volumes.order",
                    "this run restores no volume of such a namespace"
                )),
                .. LonghornDisks(plan),
                .. gates.Unguarded(plan, api.IsKnown).DistinctBy(target => target.Snapshot.Application()).Select(Early),
            ],
            [.. RebuildSteps.For(plan, volumes)]
        );

        async Task<GateState> SurveyAsync(VolumeTarget target, NodeVolume volume)
        {
            var host = hosts[target.Host];
            var (state, restored) = await volume.CloseAsync(
                host,
                volumes.KeepsExisting(target),
                onlySurveys: true,
                cancellationToken
            );
            if (state != GateState.Filled && !WritePlanner.IsShortageAccepted(plan.Accepted, host.Name))
            {
                // A database replays its log beside its files.
                var log = volumes
                    .Databases.Where(database => database.First.Name == target.Snapshot.Name)
                    .Sum(database => database.Log?.Replay?.Bytes ?? 0);
                await spaces[host.Name]
                    .AddAsync(
                        target.Snapshot with
                        {
                            Bytes = target.Snapshot.Bytes + log - restored,
                        },
                        host,
                        target.Path,
                        cancellationToken
                    );
            }

            return state;
        }
    }

    // Longhorn records the UUID of each disk by the name of its node, and puts no replica on a disk that has another.
    private static IEnumerable<Decision> LonghornDisks(RestorePlan plan)
    {
        if (plan.RequiredVolumes.Fills.Any(fill => fill.Snapshot.MountedType == "csi driver.longhorn.io"))
        {
            yield return new(
                "Longhorn",
                "gives NO new volume on a node that has its old name, until you replace the record of its lost disk",
                "when the API server answers, disable scheduling for each such disk in Longhorn's UI or in nodes.longhorn.io, delete its replicas, "
                    + $"remove the disk, save, and add it again. If a volume has timed out by then, run `dr-restore resume {plan.Run}`"
            );
        }
    }

    private static Decision Early(VolumeTarget target) =>
        new(
            $"application {target.Snapshot.Application()}",
            "DELAYS the control plane until it has its files",
            $"Dr cannot keep a pod from {target.Path} on {target.Host}; see \"With the cluster\" in docs/reference/volumes.md"
        );
}
