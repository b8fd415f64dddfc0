using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Joins what the applications of a rebuild have restored, and reports the volumes that have no step.</summary>
internal sealed class SummaryAction(HostSet hosts) : IStepAction
{
    public string Name => RebuildSteps.Summary;

    public bool RerunOnResume => true;

    /// <summary>Adds the time of each application, counted from the start of the run.</summary>
    public static RestoreReport AddTimes(RestoreReport report, RestorePlan plan, IReadOnlyList<JournalEntry> entries)
    {
        var all = StepsOf(plan).Select(entries.FactsOf<ApplicationFacts>).OfType<ApplicationFacts>().ToList();
        if (all.Count == 0)
        {
            return report;
        }

        var start = entries.Max(entry => entry.At).AddSeconds(-report.Seconds);
        return report with
        {
            ControlPlaneSeconds = (all.Min(facts => facts.StartedAt) - start).TotalSeconds,
            Applications =
            [
                .. all.Select(facts =>
                    facts.Application with
                    {
                        Seconds = (facts.Application.AnsweredAt - start)?.TotalSeconds,
                    }
                ),
            ],
        };
    }

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var volumes = context.Plan.RequiredVolumes;
        var all = StepsOf(context.Plan).Select(context.Facts<ApplicationFacts>).ToList();
        var parts = all.Select(facts => facts.Volumes)
            .OfType<VolumesObservation>()
            .Append(new([], 0, 0) { ReattachedVolumes = volumes.Reattached })
            .ToList();
        var joined = new VolumesObservation(
            Join(part => part.RestoredVolumes) ?? [],
            parts.Sum(part => part.Files),
            parts.Sum(part => part.Bytes)
        )
        {
            OldData = Join(part => part.OldData) ?? [],
            ReattachedVolumes = Join(part => part.ReattachedVolumes),
            NewVolumes = Join(part => part.NewVolumes),
            Consistency = Join(part => part.Consistency) ?? [],
            Databases = Join(part => part.Databases),
        };
        var lost = await FindLostAsync(context.Plan, joined.RestoredVolumes, cancellationToken);
        return StepOutcome.With(
            $"{all.Count(facts => facts.Application.AnsweredAt is not null)} of {HumanText.Count(all.Count, "application")} answered",
            joined with
            {
                RestoredVolumes = [.. joined.RestoredVolumes.Except(lost.Keys)],
            },
            [.. volumes.Homeless.Select(MoveAction.Homeless), .. volumes.Skipped, .. volumes.Warnings, .. lost.Values]
        );

        List<T>? Join<T>(Func<VolumesObservation, IEnumerable<T>?> member) =>
            parts.SelectMany(part => member(part) ?? []).ToList() is [_, ..] items ? items : null;
    }

    // A node may have rebooted without its disk while the last application took hours.
    private async Task<Dictionary<string, Finding>> FindLostAsync(
        RestorePlan plan,
        IReadOnlyList<string> restored,
        CancellationToken cancellationToken
    )
    {
        var lost = new Dictionary<string, Finding>();
        foreach (var target in plan.RequiredVolumes.Targets.IntersectBy(restored, target => target.Volume))
        {
            try
            {
                await new NodeVolume(plan.Run, target, plan.Inventory.Host(target.Host).Directory).RequirePlacedAsync(
                    hosts[target.Host],
                    cancellationToken
                );
            }
            catch (HostException exception)
            {
                lost[target.Volume] = VolumeFindings.Failed(plan, target.Snapshot, exception);
            }
        }

        return lost;
    }

    private static IEnumerable<string> StepsOf(RestorePlan plan) =>
        plan.Steps.Where(step => step.Action == RebuildSteps.Application).Select(step => step.Id);
}
