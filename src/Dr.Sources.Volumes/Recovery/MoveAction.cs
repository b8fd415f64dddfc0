using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.LiveCluster.Rebuild;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Points volumes at the nodes that have their files, and reports what was restored.</summary>
internal sealed class MoveAction(TargetApi api) : IStepAction
{
    public string Name => VolumesSteps.Finish;

    public bool RerunOnResume => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var volumes = context.Plan.RequiredVolumes;
        var placed = volumes
            .Targets.Select(target => target.Host)
            .Distinct()
            .Select(host => context.Facts<PlacedVolumes>(RestoreStep.IdOn(host, VolumesSteps.Place)))
            .ToList();
        var restored = volumes
            .Targets.Where(target => placed.Exists(result => result.Volumes.Contains(target.Volume)))
            .ToList();
        var moving = restored.FindAll(target => target.Moves);
        var findings = new List<Finding>();

        // Other API servers may start only after this step.
        var mayWait = volumes.Targets.Count > 0 && (!volumes.IsRebuild || ExpectedCluster.In(context) is not null);
        using var client =
            api.IsKnown && (mayWait || moving.Count > 0) ? await api.ConnectAsync(cancellationToken) : null;
        foreach (var target in volumes.Targets)
        {
            var obstacle = client is null
                ? "this run cannot reach the API server"
                : await ChangeAsync(new(client, context.Folder), target);
            if (obstacle is not null && moving.Contains(target))
            {
                findings.Add(NotMoved(target, obstacle));
                restored.Remove(target);
            }
        }

        var text = $"{HumanText.Count(moving.Count - findings.Count, "volume")} moved";
        return await FinishAsync(context, text, placed, restored, findings, cancellationToken);

        async Task<string?> ChangeAsync(AffinityChange change, VolumeTarget target)
        {
            var stays =
                volumes.IsRebuild
                && target is { Moves: true, Snapshot.IsPinned: true }
                && await change.HasSurvivedAsync(target, cancellationToken);
            var exists = await change.RunAsync(
                target,
                moving.Contains(target) && !stays,
                waits: false,
                cancellationToken
            );
            return stays ? $"its node {target.Node} is still running"
                : exists ? null
                : "it does not exist";
        }
    }

    private async Task<StepOutcome> FinishAsync(
        StepContext context,
        string text,
        List<PlacedVolumes> placed,
        List<VolumeTarget> restored,
        List<Finding> findings,
        CancellationToken cancellationToken
    )
    {
        var volumes = context.Plan.RequiredVolumes;
        var filled = await FillCheck.RunAsync(api, context, findings, cancellationToken);
        List<VolumeSnapshot> snapshots =
        [
            .. restored.Select(target => target.Snapshot),
            .. filled.Select(pair => pair.Snapshot),
        ];
        var observation = new VolumesObservation(
            [.. restored.Select(target => target.Volume), .. filled.Select(pair => pair.Snapshot.Volume)],
            snapshots.Sum(snapshot => snapshot.Files),
            snapshots.Sum(snapshot => snapshot.Bytes)
        )
        {
            Consistency =
            [
                .. snapshots.Select(snapshot => new RestoredConsistency(
                    snapshot.Name,
                    snapshot.Consistency,
                    snapshot.DescribeConsistency()
                )),
            ],
            ReattachedVolumes = Survivors(context) is [_, ..] survivors ? survivors : null,
            NewVolumes = filled
                .Select(pair => pair.Filled.Volume)
                .Except(filled.Select(pair => pair.Snapshot.Volume))
                .ToList()
                is [_, ..] made
                ? made
                : null,
            RestoredClaims = context.Plan.Claims is null
                ? null
                :
                [
                    .. restored.Select(target => target.Claim).OfType<string>(),
                    .. filled.Select(pair => pair.Filled.Claim),
                ],
            OldData =
            [
                .. placed.SelectMany(result => result.OldData),
                .. filled.SelectMany(pair => pair.Filled.OldData),
            ],
        };
        return StepOutcome.With(
            volumes.Fills.Count == 0 ? text : $"{text}, {filled.Count} filled and bound",
            observation,
            [
                .. findings,
                .. volumes.Homeless.Select(Homeless),
                .. volumes.Skipped,
                .. volumes.Warnings,
                .. snapshots.Where(snapshot => snapshot.Inconsistency is not null).Select(Inconsistent),
            ]
        );
    }

    // The verification of a rebuilt cluster reports each PersistentVolume that is neither restored nor one of these.
    private static List<string> Survivors(StepContext context)
    {
        var volumes = context.Plan.RequiredVolumes;
        var kept = context
            .Ended.Values.SelectMany(outcome => outcome.Findings)
            .Where(VolumeItems.IsSurvival)
            .Select(finding => finding.Subject);
        return
        [
            .. volumes.Reattached,
            .. volumes.Destinations().IntersectBy(kept, target => target.Snapshot.Name).Select(target => target.Volume),
        ];
    }

    private static Finding NotMoved(VolumeTarget target, string why) =>
        new(
            Severity.Warning,
            Codes.Volumes.NotMoved,
            target.Snapshot.Name,
            $"its files are in {target.Path} on {target.Host}, but the PersistentVolume {target.Volume} does not point there: {why}",
            $"to use these files, stop its pod and restore it with `--only volumes --select PersistentVolume/{target.Volume}`"
        );

    private static Finding Inconsistent(VolumeSnapshot snapshot) =>
        snapshot.Inconsistent(
            snapshot.Inconsistency!,
            "check the data with the application's own tools before you use it, or restore the claim from another point"
        );

    public static Finding Homeless(VolumeSnapshot snapshot) =>
        new(
            Severity.Warning,
            Codes.Volumes.NotRestored,
            snapshot.Name,
            $"was not restored: no host of the inventory replaces its node {snapshot.Node}",
            $"if that node is lost, name its replacement under volumes.nodes, and restore with `--only volumes --select PersistentVolume/{snapshot.Volume}`"
        );
}
