using System.Text.Json;
using Dr.Json;
using Dr.Recovery;
using Dr.Recovery.Running;

namespace Dr.Modules.Restores;

/// <summary>Summarises a finished run, before its parts add their observations.</summary>
public static class RestoreReports
{
    public static RestoreReport Of(RestorePlan plan, IReadOnlyList<JournalEntry> entries)
    {
        var steps = plan.Steps.ToDictionary(step => step.Id);
        var evaluated = entries.SelectMany(entry => entry.OutcomeFindings).ToList();
        return new RestoreReport
        {
            Run = plan.Run,
            Cluster = plan.Inventory.Cluster,
            Origin = plan.Origin,
            Undo = plan.Inventory.Rollback?.UndoOf(plan.Run),
            Undoes = plan.Inventory.Rollback?.Undoes,

            Steps =
            [
                .. entries.Select(entry => new StepTime(entry.Step, steps[entry.Step].Title, entry.Seconds, entry.Text)
                {
                    EstimatedSeconds = steps[entry.Step].EstimatedSeconds,
                }),
            ],
            Seconds = Span(entries),
            DownSeconds = plan.Inventory.Rollback is null ? null : DownSeconds(steps, entries),
            EstimatedSeconds = plan.EstimatedSeconds,
            Findings = [.. entries.SelectMany(entry => entry.Outcome?.Findings ?? []).Union(plan.Notices)],
            OutcomeFindings = [.. evaluated.Distinct()],
        };
    }

    /// <summary>A step's facts from the journal; null if the run did not get that far.</summary>
    public static T? FactsOf<T>(this IReadOnlyList<JournalEntry> entries, string step)
        where T : class =>
        entries.FirstOrDefault(entry => entry.Step == step)?.Outcome?.Facts?.Deserialize<T>(DrJson.Line);

    private static double? DownSeconds(Dictionary<string, RestoreStep> steps, IReadOnlyList<JournalEntry> entries)
    {
        List<JournalEntry> Before(PlanBarrier barrier) =>
            [.. entries.Where(entry => steps[entry.Step].HoldsUp.Contains(barrier))];

        var stops = Before(PlanBarrier.ServicesStopped);
        var waits = Before(PlanBarrier.WorkloadsAwaited);
        return stops.Count > 0 && waits.Count > 0 ? Span([.. stops, .. waits]) : null;
    }

    private static double Span(IReadOnlyList<JournalEntry> entries) =>
        entries.Count == 0
            ? 0
            : (entries.Max(entry => entry.At) - entries.Min(entry => entry.At.AddSeconds(-entry.Seconds))).TotalSeconds;
}
