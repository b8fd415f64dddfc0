using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Infrastructure.Wording;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Closes the empty directories before any kubelet can start a pod. An application that nothing can keep waiting is restored now.</summary>
/// <param name="filesOf">With the queues for the volumes of that plan.</param>
internal sealed class CloseAction(HostSet hosts, TargetApi api, Func<RestorePlan, ApplicationFiles> filesOf)
    : IStepAction
{
    public string Name => RebuildSteps.Close;

    public bool RerunOnResume => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var plan = context.Plan;
        var volumes = plan.RequiredVolumes;
        var gates = await CloseAsync();

        // After that step the cluster runs, and the PersistentVolumes keep their pods waiting.
        var early = context.HadEnded(RebuildSteps.Pin)
            ? []
            : gates.Unguarded(plan, api.IsKnown).Select(target => target.Snapshot.Application()).Distinct().ToList();
        if (early.Count > 0)
        {
            context.Report($"restoring {string.Join(", ", early)} before the control plane");
            var first = plan with { Volumes = volumes.Of(early) with { Fills = [] } };
            try
            {
                await filesOf(first).PlaceAsync(new(context with { Plan = first }), cancellationToken);
            }
            // restic's errors may name files, and the evidence of a drill has the error of each step without encryption.
            catch (HostException exception) when (plan.Kind.IsIsolated && !exception.IsUnreachable)
            {
                context.Report(exception.Message);
                throw new HostException(
                    $"cannot restore the volumes of {string.Join(", ", early)}: the progress of this step has the cause",
                    exception.Hint
                );
            }

            gates = await CloseAsync();
        }

        var waiting = gates.States.Values.Count(state => state != GateState.Filled);
        return StepOutcome.With($"{HumanText.Count(waiting, "volume")} to restore", gates, []);

        Task<VolumeGates> CloseAsync() =>
            VolumeGates.ReadAsync(
                plan,
                async (target, volume) =>
                    (
                        await volume.CloseAsync(
                            hosts[target.Host],
                            volumes.KeepsExisting(target),
                            onlySurveys: false,
                            cancellationToken
                        )
                    ).State
            );
    }
}
