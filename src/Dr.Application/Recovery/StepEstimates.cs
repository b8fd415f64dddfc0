using Dr.Application.Configuration;
using Dr.Drills;
using Dr.Errors;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Recovery.Running;

namespace Dr.Application.Recovery;

/// <summary>
/// Estimates the duration of each step from earlier runs of it and from the measured transfer speed to the machines. Pure. Steps that
/// grow with the data are scaled by its size. Nothing is guessed: a step that never ran on such machines, even in a drill, has no
/// estimate, and neither has its plan.
/// </summary>
public sealed class StepEstimates(PartCatalog catalog)
{
    // The request overhead of every step, which does not grow with the data.
    private const double FixedSeconds = 0.5;

    // One slow night, or one step that a resume found already done, must not determine the estimate.
    private const int Remembered = 3;

    /// <param name="past">Finished runs, newest first. Those on the same machines take precedence.</param>
    /// <param name="drills">The cluster's drills, newest first, for steps without a past run. Rehearsals take precedence over sandbox drills.</param>
    public RestorePlan Apply(RestorePlan plan, IReadOnlyList<PastRun> past, IReadOnlyList<DrillReport> drills)
    {
        var places = past.Where(IsReadable).ToLookup(run => Machines(run.Plan).SequenceEqual(Machines(plan)));
        var others = places[false].ToLookup(run => IsOnOneMachine(run.Plan));
        var held = drills.ToLookup(drill => drill.Place);
        return plan with
        {
            Steps =
            [
                .. plan.Steps.Select(step =>
                    step with
                    {
                        EstimatedSeconds =
                            Median(places[true].Select(run => Of(plan, step, run)))
                            ?? Median(others[false].Select(run => Elsewhere(plan, step, run)))
                            ?? Median(held[DrillPlace.Rehearsal].Select(drill => Of(plan, step, drill)))
                            ?? Median(others[true].Select(past => Crowded(plan, step, Of(plan, step, past))))
                            ?? Median(
                                held[DrillPlace.Sandbox].Select(drill => Crowded(plan, step, Of(plan, step, drill)))
                            )
                            ?? TransferOf(step)?.Seconds(plan),
                    }
                ),
            ],
        };
    }

    private bool IsReadable(PastRun run)
    {
        try
        {
            _ = (catalog.SizesOf(run.Plan), run.Plan.Steps.Sum(step => TransferOf(step)?.Seconds(run.Plan)));
            return true;
        }
        catch (IntegrityException)
        {
            // Another release wrote it. A missing estimate must not prevent planning.
            return false;
        }
    }

    private double? Of(RestorePlan plan, RestoreStep step, PastRun run) =>
        Took(step, run) is { } took ? Scaled(took, plan, catalog.SizesOf(run.Plan), step) : null;

    /// <summary>
    /// Other machines may have a different transfer speed, so their transfer time is replaced by the one expected here. If it was shorter
    /// than the measured speed predicted, the same ratio is applied.
    /// </summary>
    private double? Elsewhere(RestorePlan plan, RestoreStep step, PastRun run) =>
        TransferOf(step) is { } transfer
        && Took(step, run) is { } took
        && (transfer.Seconds(run.Plan), transfer.Seconds(plan)) is (> 0 and var then, { } now)
        && Math.Min(took, then) is var sent
            ? Scaled(took - sent, plan, catalog.SizesOf(run.Plan), step) + (now * sent / then)
            : Of(plan, step, run);

    /// <summary>The duration of the same step in a drill, on any host; with several hosts, the slowest.</summary>
    private double? Of(RestorePlan plan, RestoreStep step, DrillReport drill) =>
        drill.Steps.Where(done => done.Passed && IsSame(done, step)).Max(done => (double?)done.Seconds) is { } took
            ? Scaled(took, plan, drill.Sizes, step)
            : null;

    /// <summary>
    /// Adapts a time measured with all servers sharing one machine's CPUs and disk. For separate machines, it predicts only how
    /// long it takes to open data before it is sent.
    /// </summary>
    private double? Crowded(RestorePlan plan, RestoreStep step, double? took) =>
        IsOnOneMachine(plan) || catalog[step.Part].UsesOneServer ? took
        : TransferOf(step) is { } transfer ? took + (transfer.Seconds(plan) ?? 0)
        : null;

    private static bool IsSame(DrillStep done, RestoreStep step) => done.Step.Split('@')[0] == step.Id.Split('@')[0];

    private static double? Took(RestoreStep step, PastRun run)
    {
        var same = run.Plan.Steps.Where(other => other.Action == step.Action).Select(other => other.Id).ToHashSet();
        var done = run.Report.Steps.Where(time => same.Contains(time.Step)).ToList();
        return done.Find(time => time.Step == step.Id)?.Seconds ?? done.Max(time => (double?)time.Seconds);
    }

    private StepTransfer? TransferOf(RestoreStep step) =>
        catalog[step.Part].Transfer is { } transfer && transfer.Action == step.Action ? transfer : null;

    /// <summary>The median of the newest known values; of two, the slower.</summary>
    private static double? Median(IEnumerable<double?> seconds)
    {
        var known = seconds.OfType<double>().Take(Remembered).Order().ToList();
        return known.Count == 0 ? null : known[known.Count / 2];
    }

    private double Scaled(
        double seconds,
        RestorePlan plan,
        IReadOnlyDictionary<string, long> earlier,
        RestoreStep step
    ) =>
        seconds > FixedSeconds
        && catalog[step.Part].Sizes.FirstOrDefault(size => size.Actions.Contains(step.Action)) is { } size
        && size.Of(plan) is { } now
        && earlier.GetValueOrDefault(size.Name) is > 0 and var before
            ? FixedSeconds + Extrapolation.Seconds(seconds - FixedSeconds, before, now, size.SlowestRate)
            : seconds;

    private static IEnumerable<string> Machines(RestorePlan plan) => plan.Inventory.Hosts.Select(host => host.Address);

    private static bool IsOnOneMachine(RestorePlan plan) =>
        plan.Inventory.Hosts is { Count: > 0 } hosts && hosts.All(IsHere);

    private static bool IsHere(HostEntry host) => host.Kind == HostEntry.Local;
}
