using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.Restores;
using Dr.Infrastructure.Wording;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Volumes.Gateway;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Restores the volumes of one host into directories beside them, and verifies the files. Changes no volume.</summary>
internal sealed class StageAction(VolumeTools tools, HostSet hosts, RestoreSource.FromPoint source) : IStepAction
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromDays(7);

    // To remove what was restored so far.
    private static readonly TimeSpan s_grace = TimeSpan.FromMinutes(1);

    public string Name => VolumesSteps.Stage;

    public bool RunsAgain => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var (plan, entry) = (context.Plan, context.Plan.Inventory.Host(context.Step.Host!));
        var node = new NodeRestic(
            hosts[entry.Name],
            entry.Directory,
            await LocalRestic.OpenAsync(tools, source, cancellationToken),
            tools.Random
        );
        var (states, findings, installing) = (
            new Dictionary<string, string>(),
            new List<Finding>(),
            node.InstallAsync(cancellationToken)
        );
        foreach (var target in plan.RequiredVolumes.Targets.Where(target => target.Host == entry.Name))
        {
            try
            {
                await installing;
                context.Tell($"{target.Snapshot.Name}, {HumanText.Size(target.Snapshot.Bytes)}");
                states[target.Volume] = await StageAsync(node, plan, target, cancellationToken);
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
                        "volumes.restore-failed",
                        target.Snapshot.Name,
                        exception.Message,
                        $"{exception.Hint}; then run `dr-restore resume {plan.Run}`"
                    )
                );
            }
        }

        return StepOutcome.With(
            $"{HumanText.Count(states.Values.Count(state => state != VolumeScripts.Kept), "volume")} restored and verified",
            new StagedVolumes(states),
            findings
        );
    }

    private static async Task<string> StageAsync(
        NodeRestic node,
        RestorePlan plan,
        VolumeTarget target,
        CancellationToken cancellationToken
    )
    {
        // The parent is restored, because a snapshot's root has no owner or mode. The snapshot holds nothing else there.
        var from = $"{target.Snapshot.Snapshot}:{Path.GetDirectoryName(target.Snapshot.SnapshotPath)}";
        var result = await node.RunAsync(
            GatewayRights.Read,
            VolumeScripts.Stage,
            [.. VolumeScripts.Parameters(plan, target), from, plan.RequiredVolumes.KeepsExisting(target) ? "keep" : ""],
            s_timeout,
            s_grace,
            cancellationToken
        );
        return result.Succeeded
            ? result.Output.Trim()
            : throw new HostException(
                $"cannot restore the volume {target.Snapshot.Name} on {target.Host}: {ResticOutput.Reason(result)}",
                $"check the free space beside {target.Path}; if the repository is damaged, start a new run with another point, or with the volume under volumes.exclude in the inventory"
            );
    }
}

/// <param name="States">By PersistentVolume: a constant of <see cref="VolumeScripts"/>. A volume that failed is absent.</param>
internal sealed record StagedVolumes(IReadOnlyDictionary<string, string> States);
