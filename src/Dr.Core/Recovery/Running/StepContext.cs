using System.Text.Json;
using Dr.Json;
using Dr.Runs;

namespace Dr.Recovery.Running;

/// <summary>The input of an action.</summary>
/// <param name="Folder">The run's own folder on this machine.</param>
/// <param name="Attempt">From 1; above 1 when an earlier process began this step and did not end it.</param>
/// <param name="Ended">Outcomes of the steps that have ended, by id.</param>
/// <param name="Progress">Takes events of this step.</param>
public sealed record StepContext(
    RestorePlan Plan,
    RestoreStep Step,
    string Folder,
    int Attempt,
    IReadOnlyDictionary<string, StepOutcome> Ended,
    IProgress<RunEvent> Progress
)
{
    /// <summary>What earlier processes of this run wrote into its journal.</summary>
    public IReadOnlyList<JournalEntry> Earlier { get; init; } = [];

    /// <summary>The outcome of this step in an earlier process; null if it did not finish there.</summary>
    public StepOutcome? Before =>
        Earlier.LastOrDefault(entry => entry.Step == Step.Id && entry.Kind == RunEventKind.Ended)?.Outcome;

    /// <summary>A folder for what can be read from the store again. It is removed when the run has finished.</summary>
    public string Cache => CacheIn(Folder);

    public static string CacheIn(string folder) => Path.Combine(folder, "cache");

    /// <summary>Whether an earlier process started that action, on any host.</summary>
    public bool HadStarted(string action) =>
        Earlier.Any(entry => entry.Step.StartsWith(action, StringComparison.Ordinal));

    /// <summary>Whether an earlier process finished that step.</summary>
    public bool HadEnded(string step) => Earlier.Any(entry => entry.Step == step && entry.Kind == RunEventKind.Ended);

    /// <summary>What an earlier step left as facts.</summary>
    /// <exception cref="InvalidOperationException">It left none: the plan lacks a dependency.</exception>
    public T Facts<T>(string step) =>
        Ended.TryGetValue(step, out var outcome) && outcome.Facts is { } facts
            ? facts.Deserialize<T>(DrJson.Line)!
            : throw new InvalidOperationException($"{Step.Id} needs what {step} leaves, and does not wait for it");

    public void Report(string text) => Progress.Report(new RunEvent(Step.Id, RunEventKind.Progressed, text));
}
