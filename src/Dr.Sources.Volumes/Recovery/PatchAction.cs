using System.Collections.Concurrent;
using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Transfers;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>
/// Stages the directories of nodes that are written in place, and recovers their databases. It takes no files out of a volume until the
/// data of all has been verified.
/// </summary>
internal sealed class PatchAction(
    HostRestics restics,
    VolumeStaging staging,
    VolumeTransfers transfers,
    TargetCheck check,
    EngineCatalog engines,
    RestoreSource.FromPoint source,
    TimeProvider clock
) : IStepAction
{
    private const int AtOnce = 3;

    public string Name => VolumesSteps.Patch;

    public string Phase => Phases.Restore;

    public bool RerunOnResume => true;

    /// <summary>True while its first attempt has only read and staged.</summary>
    public bool IsPreparation { get; private set; }

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        IsPreparation = !context.HadStarted(Name);
        var plan = context.Plan.RequiredVolumes;
        var targets = plan.Targets.Where(target => plan.IsInPlace(target.Snapshot)).ToList();
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = cancellationToken };
        var staged = new ConcurrentDictionary<VolumeTarget, (StagedVolume Volume, StageResult Result)>();
        await Parallel.ForEachAsync(
            targets,
            parallel,
            async (target, stop) =>
            {
                var transfer = transfers[target.Snapshot];
                var node = (await restics.OpenAsync(target, cancellationToken)).With(transfer);
                var volume = new StagedVolume(node, new(context.Plan.Run, target, node.Folder) { Transfer = transfer });
                staged[target] = (volume, await staging.StageAsync(context, volume, keep: false, stop));
            }
        );
        var states = new StagedVolumes(staged.ToDictionary(pair => pair.Key.Volume, pair => pair.Value.Result.State));
        foreach (var onHost in states.Pending(plan).GroupBy(target => target.Host))
        {
            await check.RunAsync(plan, [.. onHost], cancellationToken);
        }

        IsPreparation = false;
        var findings = new ConcurrentQueue<Finding>();
        var databases = new ConcurrentQueue<RecoveryResult>();
        await Parallel.ForEachAsync(
            targets.GroupBy(target => plan.UnitOf(target.Snapshot.Name), target => staged[target]),
            parallel,
            async (unit, stop) => await PatchAsync([.. unit], stop)
        );
        return StepOutcome.With(
            $"{HumanText.Count(targets.Count, "volume")} written and checked",
            states with
            {
                Databases = [.. databases],
            },
            [.. findings, .. databases.SelectMany(database => database.Findings)]
        );

        async Task PatchAsync(List<(StagedVolume Volume, StageResult Result)> unit, CancellationToken stop)
        {
            var volumes = unit.ToDictionary(each => each.Volume.Files.Snapshot.Name, each => each.Volume);
            var recovery = new DatabaseRecovery(engines, source, context, volumes, clock) { Prefetched = staging.Logs };
            await (
                unit.Exists(each => each.Result.Patch is not null)
                    ? recovery.NoteReplacedAsync(stop)
                    : Task.CompletedTask
            );
            foreach (var (volume, result) in unit)
            {
                var refused = result.Patch is { } patch ? await patch.ApplyAsync(stop) : result.Refused;
                VolumeFindings.Lacks(volume.Files.Snapshot, refused).ToList().ForEach(findings.Enqueue);
            }

            (await recovery.RunAsync([], stop)).ToList().ForEach(databases.Enqueue);
        }
    }
}
