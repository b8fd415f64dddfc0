using System.Text.Json.Serialization;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.Wording;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Transfers;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Restores the volumes of one host into directories beside them, and verifies the files. Changes no volume.</summary>
internal sealed class StageAction(
    HostRestics restics,
    VolumeStaging staging,
    VolumeTransfers transfers,
    TargetCheck check
) : IStepAction
{
    public string Name => VolumesSteps.Stage;

    public string Phase => Phases.Prepare;

    public bool RerunOnResume => true;

    public bool IsPreparation => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var plan = context.Plan;
        var targets = plan.RequiredVolumes.Targets.Where(target => target.Host == context.Step.Host).ToList();
        var work = Task.WhenAll(targets.Select(target => StageAsync(context, target, cancellationToken)));

        // The step of an application reports the bytes of all its hosts.
        var results = await (
            context.Step.Action == Name
                ? transfers.FollowAsync(context, targets.Select(target => target.Snapshot), work)
                : work
        );
        var states = targets
            .Zip(results)
            .Where(pair => pair.Second.State is not null)
            .ToDictionary(pair => pair.First.Volume, pair => pair.Second.State!);
        var findings = results.SelectMany(result => result.Findings).ToList();
        var staged = new StagedVolumes(states);
        findings.AddRange(
            await check.RunAsync(plan.RequiredVolumes, staged.Pending(plan.RequiredVolumes), cancellationToken)
        );
        return StepOutcome.With(
            $"{HumanText.Count(states.Values.Count(state => state != VolumeScripts.Kept), "volume")} staged and checked",
            staged,
            findings
        );
    }

    /// <returns>No state if the run continues without the volume, or if <see cref="PatchAction"/> stages it.</returns>
    private async Task<(string? State, IEnumerable<Finding> Findings)> StageAsync(
        StepContext context,
        VolumeTarget target,
        CancellationToken cancellationToken
    )
    {
        var plan = context.Plan;
        var entry = plan.Inventory.Host(target.Host);
        var transfer = transfers[target.Snapshot];
        try
        {
            var node = (await restics.OpenAsync(target, cancellationToken)).With(transfer);
            var volume = new NodeVolume(plan.Run, target, entry.Directory)
            {
                Transfer = transfer,
                KeepsPartial = plan.RequiredVolumes.IsRebuild,
            };
            if (plan.RequiredVolumes.IsInPlace(target.Snapshot))
            {
                await transfer.InTurnAsync(
                    () => staging.PrepareAsync(context, new(node, volume), cancellationToken),
                    cancellationToken
                );
                return (null, []);
            }

            var (state, refused) = await transfer.InTurnAsync(
                () =>
                    staging.StageAsync(
                        context,
                        new(node, volume),
                        plan.RequiredVolumes.KeepsExisting(target),
                        cancellationToken
                    ),
                cancellationToken
            );
            return (state, VolumeFindings.Lacks(target.Snapshot, refused));
        }
        // In the plan of an earlier release, the cluster waits for this step. It is restored if the pod cannot start without its data.
        catch (HostException exception)
            when (plan.RequiredVolumes.IsRebuild
                && context.Step.Action == Name
                && (target is { Moves: true, Snapshot.IsPinned: true } || (entry.IsSpare && exception.IsUnreachable))
            )
        {
            return (null, [VolumeFindings.Failed(plan, target.Snapshot, exception)]);
        }
        finally
        {
            transfer.CancelReservation();
        }
    }
}

/// <param name="States">By PersistentVolume: a constant of <see cref="VolumeScripts"/>. A volume that failed is absent.</param>
internal sealed record StagedVolumes(IReadOnlyDictionary<string, string> States)
{
    /// <summary>Only from <see cref="PatchAction"/>. Read as <see cref="RecoveryResults"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<RecoveryResult>? Databases { get; init; }

    /// <summary>The volumes that are staged, and not yet in place.</summary>
    public IReadOnlyList<VolumeTarget> Pending(VolumesRestorePlan plan) =>
        [.. plan.Targets.Where(target => States.GetValueOrDefault(target.Volume) == VolumeScripts.Staged)];
}
