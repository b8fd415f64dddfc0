using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Recovery.Running;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Restores the volumes of one host into directories beside them, and verifies the files. Changes no volume.</summary>
internal sealed class StageAction(VolumeTools tools, HostSet hosts, RestoreSource.FromPoint source, TargetCheck check)
    : IStepAction
{
    public string Name => VolumesSteps.Stage;

    public bool RerunOnResume => true;

    public bool IsPreparation => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var plan = context.Plan;
        var entry = context.Plan.Inventory.Host(context.Step.Host!);
        var repositories = new PointRepositories(tools, source, null, cancellationToken);
        var states = new Dictionary<string, string>();
        var findings = new List<Finding>();
        var installing = ResticInstallation.RunAsync(tools, hosts[entry.Name], entry.Directory, cancellationToken);
        foreach (var target in plan.RequiredVolumes.Targets.Where(target => target.Host == entry.Name))
        {
            try
            {
                await installing;
                var node = new NodeRestic(
                    hosts[entry.Name],
                    entry.Directory,
                    await repositories.OpenAsync(target.Snapshot),
                    tools.Random
                );
                context.Report($"{target.Snapshot.Name}, {HumanText.Size(target.Snapshot.Bytes)}");
                (states[target.Volume], var refused) = await new NodeVolume(
                    plan.Run,
                    target,
                    entry.Directory
                ).StageAsync(node, plan.RequiredVolumes.KeepsExisting(target), cancellationToken);
                findings.AddRange(NodeVolume.Lacks(target.Snapshot, refused));
            }
            // The rest of the cluster is restored if the pod cannot start without its data: its volume is not moved, or its node is down.
            catch (HostException exception)
                when (plan.RequiredVolumes.IsRebuild
                    && (
                        target is { Moves: true, Snapshot.IsPinned: true } || (entry.IsSpare && exception.IsUnreachable)
                    )
                )
            {
                findings.Add(
                    new Finding(
                        Severity.Critical,
                        Codes.Volumes.RestoreFailed,
                        target.Snapshot.Name,
                        exception.Message,
                        $"{exception.Hint}; then run `dr-restore resume {plan.Run}`"
                    )
                );
            }
        }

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
}

/// <param name="States">By PersistentVolume: a constant of <see cref="VolumeScripts"/>. A volume that failed is absent.</param>
internal sealed record StagedVolumes(IReadOnlyDictionary<string, string> States)
{
    /// <summary>The volumes that are staged, and not yet in place.</summary>
    public IReadOnlyList<VolumeTarget> Pending(VolumesRestorePlan plan) =>
        [.. plan.Targets.Where(target => States.GetValueOrDefault(target.Volume) == VolumeScripts.Staged)];
}
