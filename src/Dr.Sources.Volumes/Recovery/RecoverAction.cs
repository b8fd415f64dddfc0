using System.Collections.Concurrent;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Restic;
using Dr.Sources.Volumes.Transfers;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Recovers the databases that are staged beside the directories of nodes. Changes no volume.</summary>
internal sealed class RecoverAction(
    VolumeTools tools,
    EngineCatalog engines,
    HostRestics restics,
    VolumeTransfers transfers,
    RestoreSource.FromPoint source
) : IStepAction
{
    private const int DatabasesAtOnce = 4;

    public string Name => VolumesSteps.Recover;

    public bool RerunOnResume => true;

    public bool IsPreparation => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var plan = context.Plan;

        var staged = plan.RequiredVolumes.Targets.Where(target => IsStaged(context, target));
        var results = new ConcurrentBag<IReadOnlyList<RecoveryResult>>();
        await Parallel.ForEachAsync(
            staged.GroupBy(target => plan.RequiredVolumes.UnitOf(target.Snapshot.Name)),
            new ParallelOptions { MaxDegreeOfParallelism = DatabasesAtOnce, CancellationToken = cancellationToken },
            async (targets, stop) =>
            {
                var volumes = new Dictionary<string, StagedVolume>();
                foreach (var target in targets)
                {
                    var node = (await restics.OpenAsync(target, cancellationToken)).With(transfers[target.Snapshot]);
                    volumes[target.Snapshot.Name] = new(node, new NodeVolume(plan.Run, target, node.Folder));
                }

                results.Add(
                    await new DatabaseRecovery(engines, source, context, volumes, tools.Clock).RunAsync([], stop)
                );
            }
        );
        var all = results.SelectMany(unit => unit).OrderBy(result => result.Name, StringComparer.Ordinal).ToList();
        return StepOutcome.With(
            HumanText.Count(all.Count, "database"),
            new RecoveryResults { Databases = all },
            [.. all.SelectMany(result => result.Findings)]
        );
    }

    private static bool IsStaged(StepContext context, VolumeTarget target) =>
        context
            .Facts<StagedVolumes>(RestoreStep.IdOn(target.Host, VolumesSteps.Stage))
            .States.GetValueOrDefault(target.Volume)
            is VolumeScripts.Staged
                or VolumeScripts.Placed;
}
