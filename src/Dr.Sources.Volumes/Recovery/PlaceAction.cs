using Dr.Findings;
using Dr.Infrastructure.NodeAccess;
using Dr.Infrastructure.Wording;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Exchanges the volumes of one host for their staged directories, and keeps the old data unless it is stored.</summary>
internal sealed class PlaceAction(HostSet hosts, VolumeStaging staging, TargetCheck check) : IStepAction
{
    public string Name => VolumesSteps.Place;

    public string Phase => Phases.Restore;

    public bool RerunOnResume => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var plan = context.Plan;
        var host = context.Step.Host!;
        var staged = StagedOn(host, context);
        var states = staged.States;
        // A pod may have started while other hosts were staging.
        await check.RunAsync(plan.RequiredVolumes, staged.Pending(plan.RequiredVolumes), cancellationToken);
        var placed = new List<string>();
        var old = new List<string>();
        var findings = new List<Finding>();
        foreach (var target in plan.RequiredVolumes.Targets.Where(target => states.ContainsKey(target.Volume)))
        {
            var volume = new NodeVolume(plan.Run, target, plan.Inventory.Host(host).Directory);
            var clone = new CloneFiles(hosts[host], volume, plan, target.Snapshot);
            if (states[target.Volume] == VolumeScripts.Kept)
            {
                findings.AddRange(await clone.InspectAsync(cancellationToken));
                findings.Add(await KeptAsync(plan.RequiredVolumes, target, cancellationToken));
                continue;
            }

            findings.AddRange(await clone.RedirectAsync(cancellationToken));
            var replaced = await staging.PlaceAsync(context, hosts[host], volume, cancellationToken);
            findings.AddRange(await clone.InspectAsync(cancellationToken));
            placed.Add(target.Volume);
            old.AddRange(replaced.Select(path => $"{host}:{path}"));
            findings.AddRange(VolumeFindings.OldFiles(target.Snapshot, replaced.Select(path => $"{host}:{path}")));
            findings.AddRange(
                target.Snapshot is { IsStale: false, IsIncomplete: false } ? [] : [Partial(target.Snapshot)]
            );
        }

        return StepOutcome.With(
            $"{HumanText.Count(placed.Count, "volume")} in place",
            new PlacedVolumes(placed, old),
            findings
        );
    }

    private static StagedVolumes StagedOn(string host, StepContext context)
    {
        var copied = context.Facts<StagedVolumes>(RestoreStep.IdOn(host, VolumesSteps.Stage));
        if (!context.Step.After.Contains(VolumesSteps.Patch))
        {
            return copied;
        }

        var own = context
            .Plan.RequiredVolumes.Targets.Where(target => target.Host == host)
            .Select(target => target.Volume);
        var patched = context.Facts<StagedVolumes>(VolumesSteps.Patch).States.IntersectBy(own, pair => pair.Key);
        return new(copied.States.Concat(patched).ToDictionary());
    }

    private async Task<Finding> KeptAsync(
        VolumesRestorePlan plan,
        VolumeTarget target,
        CancellationToken cancellationToken
    )
    {
        // If its disk is not mounted, the data in the directory is not that of the volume.
        var node = await NodeDirectories.ReadAsync(hosts[target.Host], [target.Path], cancellationToken);
        var doubt =
            TargetCheck.MissingMounts(target, node).FirstOrDefault() is { } mount
                ? $", but {mount} is no longer a mount point"
            : target.IsRecreated ? $", but {ClaimTargets.Recreated}"
            : null;
        var kept = ClaimTargets.Kept(
            target.Snapshot.Name,
            $"{target.Path} on {target.Host} holds data{doubt}",
            hasSurvived: doubt is null
        );
        return plan.KeepsFiles
            ? kept
            : kept with
            {
                Hint =
                    $"to replace the files, stop its pod and restore it with `--only volumes --select PersistentVolume/{target.Volume}`",
            };
    }

    public static Finding Partial(VolumeSnapshot snapshot) =>
        new(
            Severity.Warning,
            Codes.Volumes.Partial,
            snapshot.Name,
            snapshot.IsIncomplete
                ? "lacks the files that the backup could not read"
                : $"has the data of {HumanText.Time(snapshot.CapturedAt)}, because it could not be copied for this point or was in an abnormal state",
            "check the application's data; `dr-restore list` shows other points"
        );
}

/// <param name="Volumes">Names of PersistentVolumes.</param>
/// <param name="OldData">Each as <c>HOST:PATH</c>.</param>
internal sealed record PlacedVolumes(IReadOnlyList<string> Volumes, IReadOnlyList<string> OldData);
