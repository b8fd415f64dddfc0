using System.Collections.Concurrent;
using Dr.Runs;

namespace Dr.Recovery.Running;

/// <summary>Which steps of a plan have ended, which can begin.</summary>
internal sealed class RunState
{
    private readonly RestorePlan _plan;
    private readonly ConcurrentDictionary<string, JournalEntry> _ended = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, StepOutcome> _outcomes = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _started;
    private readonly Dictionary<string, double> _took;
    private readonly HashSet<string> _taken = new(StringComparer.Ordinal);
    private readonly HashSet<string> _counted = new(StringComparer.Ordinal);

    public RunState(RestorePlan plan, IReadOnlyList<JournalEntry> earlier, Func<RestoreStep, bool> runsAgain)
    {
        _plan = plan;
        _took = earlier
            .GroupBy(entry => entry.Step)
            .ToDictionary(group => group.Key, group => group.Max(entry => entry.Seconds));
        _started = earlier
            .Where(entry => entry.Kind == RunEventKind.Started)
            .GroupBy(entry => entry.Step)
            .ToDictionary(group => group.Key, group => group.Count());
        var ended = earlier.Where(entry => entry.Kind == RunEventKind.Ended).ToList();
        // Until the hosts are claimed, another run can create a cluster on them, so earlier checks of them are void.
        var unclaimed = plan.Steps.Where(step =>
            step.Action == HostSteps.Claim && ended.TrueForAll(entry => entry.Step != step.Id)
        );
        var again = plan
            .Steps.Where(runsAgain)
            .Select(step => step.Id)
            .Concat(unclaimed.SelectMany(step => step.After))
            .ToHashSet();
        foreach (var entry in ended.Where(entry => !again.Contains(entry.Step)))
        {
            End(entry);
            _taken.Add(entry.Step);
        }
    }

    public IReadOnlyDictionary<string, StepOutcome> Outcomes => _outcomes;

    /// <summary>Steps that were started, in any process, and do more than check or claim.</summary>
    public IReadOnlyList<RestoreStep> Changing =>
        [
            .. _plan.Steps.Where(step =>
                step.After.Count > 0
                && step.Action != HostSteps.Claim
                && (_taken.Contains(step.Id) || _started.ContainsKey(step.Id))
            ),
        ];

    public int Attempt(RestoreStep step) => _started.GetValueOrDefault(step.Id) + 1;

    public void End(JournalEntry entry)
    {
        // A resume may find in a moment that an hour's work is already done. Later plans take their estimates from the report.
        _ended[entry.Step] = entry with
        {
            Seconds = Math.Max(entry.Seconds, _took.GetValueOrDefault(entry.Step)),
        };
        _outcomes[entry.Step] = entry.Outcome ?? StepOutcome.Of(entry.Text);
    }

    /// <summary>Steps that wait for nothing any more; each is given once.</summary>
    public IReadOnlyList<RestoreStep> TakeReady() =>
        [.. _plan.Steps.Where(step => step.After.All(HasEnded) && _taken.Add(step.Id))];

    public IReadOnlyList<JournalEntry> Ended() =>
        [.. _plan.Steps.Where(step => _ended.ContainsKey(step.Id)).Select(step => _ended[step.Id])];

    // After a resume, a finished step may depend on one that runs again (the claim), and must not count before it. The result is cached:
    // with a hundred hosts that wait for a hundred others, recomputing it takes longer than the restore.
    private bool HasEnded(string id) =>
        _counted.Contains(id)
        || (
            _ended.ContainsKey(id) && _plan.Steps.Single(step => step.Id == id).After.All(HasEnded) && _counted.Add(id)
        );
}
