using Dr.Drills;
using Dr.Errors;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.MySql.Planning;

namespace Dr.Application.Recovery;

/// <summary>
/// Estimates the duration of each step from earlier runs of it and from the measured transfer speed to the machines. Pure. Steps that
/// grow with the data are scaled by its size. Nothing is guessed: a step that never ran on such machines, even in a drill, has no
/// estimate, and neither has its plan.
/// </summary>
public static class StepEstimates
{
    // The request overhead of every step, which does not grow with the data.
    private const double FixedSeconds = 0.5;

    // One slow night, or one step that a resume found already done, must not determine the estimate.
    private const int Remembered = 3;

    // All other steps take the same time regardless of the cluster's size.
    private static readonly string[] s_growing =
    [
        EtcdSteps.Stage,
        EtcdSteps.Inspect,
        EtcdSteps.Restore,
        EtcdSteps.Quorum,
        EtcdSteps.Verify,
        MemberSteps.Promote,
        MemberSteps.Verify,
        MySqlSteps.Load,
        MySqlSteps.Indexes,
        MySqlSteps.Verify,
        MySqlSteps.Replay,
        ObjectsSteps.Stage,
        ObjectsSteps.Rehearse,
        ObjectsSteps.Load,
        ObjectsSteps.Verify,
    ];

    // These parts always use a single server, so sandbox times apply elsewhere too.
    private static readonly string[] s_single = [RestoreParts.MySql, RestoreParts.Objects];

    /// <param name="past">Finished runs, newest first. Those on the same machines take precedence.</param>
    /// <param name="drills">The cluster's drills, newest first, for steps without a past run. Rehearsals take precedence over sandbox drills.</param>
    public static RestorePlan Apply(RestorePlan plan, IReadOnlyList<PastRun> past, IReadOnlyList<DrillReport> drills)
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
                            Middle(places[true].Select(run => Of(plan, step, run)))
                            ?? Middle(others[false].Select(run => Elsewhere(plan, step, run)))
                            ?? Middle(held[DrillPlace.Rehearsal].Select(drill => Of(plan, step, drill)))
                            ?? Middle(others[true].Select(one => Crowded(plan, step, Of(plan, step, one))))
                            ?? Middle(held[DrillPlace.Sandbox].Select(one => Crowded(plan, step, Of(plan, step, one))))
                            ?? (step.Action == EtcdSteps.Stage ? Sending(plan) : null),
                    }
                ),
            ],
        };
    }

    /// <summary>How much of a part is restored: bytes, and of objects their number; null if the part has no data.</summary>
    public static long? SizeOf(this RestorePlan plan, string part) =>
        part switch
        {
            RestoreParts.Etcd => plan.Etcd?.Source.LargestSize,
            RestoreParts.Member => plan.Member?.DbSize,
            RestoreParts.MySql => plan.MySql?.Source.PlainSize,
            RestoreParts.Objects => plan.Objects?.Source.Objects,
            _ => null,
        };

    private static bool IsReadable(PastRun run)
    {
        try
        {
            _ = (run.Plan.Inventory.Etcd, run.Plan.Parts.Sum(run.Plan.SizeOf));
            return true;
        }
        catch (IntegrityException)
        {
            // Another release wrote it. A missing estimate must not prevent planning.
            return false;
        }
    }

    private static double? Of(RestorePlan plan, RestoreStep step, PastRun run) =>
        Took(step, run) is { } took ? Scaled(took, Ratio(plan, run.Plan.SizeOf, step.Action)) : null;

    /// <summary>
    /// Other machines may have a different transfer speed, so their transfer time is replaced by the one expected here. If it was shorter
    /// than the measured speed predicted, the same ratio is applied.
    /// </summary>
    private static double? Elsewhere(RestorePlan plan, RestoreStep step, PastRun run) =>
        step.Action == EtcdSteps.Stage
        && Took(step, run) is { } took
        && (Sending(run.Plan), Sending(plan)) is (> 0 and var then, { } now)
        && Math.Min(took, then) is var sent
            ? Scaled(took - sent, Ratio(plan, run.Plan.SizeOf, step.Action)) + (now * sent / then)
            : Of(plan, step, run);

    /// <summary>The duration of the same step in a drill, on any host; with several hosts, the slowest.</summary>
    private static double? Of(RestorePlan plan, RestoreStep step, DrillReport drill) =>
        drill.Steps.Where(done => done.Passed && IsSame(done, step)).Max(done => (double?)done.Seconds) is { } took
            ? Scaled(took, Ratio(plan, part => drill.Sizes.GetValueOrDefault(part), step.Action))
            : null;

    /// <summary>
    /// Adapts a time measured with all servers sharing one machine's CPUs and disk. For members on separate machines, it predicts only how
    /// long opening the snapshot takes before it is sent.
    /// </summary>
    private static double? Crowded(RestorePlan plan, RestoreStep step, double? took) =>
        IsOnOneMachine(plan) || s_single.Contains(PartOf(step.Action)) ? took
        : step.Action == EtcdSteps.Stage ? took + (Sending(plan) ?? 0)
        : null;

    private static bool IsSame(DrillStep done, RestoreStep step) => done.Step.Split('@')[0] == step.Id.Split('@')[0];

    private static double? Took(RestoreStep step, PastRun run)
    {
        var same = run.Plan.Steps.Where(other => other.Action == step.Action).Select(other => other.Id).ToHashSet();
        var done = run.Report.Steps.Where(time => same.Contains(time.Step)).ToList();
        return done.Find(time => time.Step == step.Id)?.Seconds ?? done.Max(time => (double?)time.Seconds);
    }

    private static double? Sending(RestorePlan plan) =>
        plan.Etcd is { SendBytesPerSecond: > 0 and var speed } etcd
            ? etcd.Source.SnapshotSize * Copies(plan) / speed
            : null;

    // A member on this machine reads the opened file in place.
    private static int Copies(RestorePlan plan) =>
        plan.Inventory.RequiredEtcd.Members.Count(member => !IsHere(plan.Inventory.Host(member.Host)));

    /// <summary>The median of the newest known values; of two, the slower.</summary>
    private static double? Middle(IEnumerable<double?> seconds)
    {
        var known = seconds.OfType<double>().Take(Remembered).Order().ToList();
        return known.Count == 0 ? null : known[known.Count / 2];
    }

    private static double Scaled(double seconds, double ratio)
    {
        var grows = Math.Max(0, seconds - FixedSeconds);
        return seconds - grows + (grows * ratio);
    }

    private static double Ratio(RestorePlan plan, Func<string, long?> then, string action)
    {
        var part = PartOf(action);
        return s_growing.Contains(action) && plan.SizeOf(part) is { } now && then(part) is > 0 and var before
            ? (double)now / before
            : 1;
    }

    private static string PartOf(string action) => action.Split('/')[0];

    private static IEnumerable<string> Machines(RestorePlan plan) => plan.Inventory.Hosts.Select(host => host.Address);

    private static bool IsOnOneMachine(RestorePlan plan) =>
        plan.Inventory.Hosts is { Count: > 0 } hosts && hosts.All(IsHere);

    private static bool IsHere(HostEntry host) => host.Kind == HostEntry.Local;
}
