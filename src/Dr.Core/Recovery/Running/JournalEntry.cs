using System.Text.Json.Serialization;
using Dr.Findings;
using Dr.Runs;

namespace Dr.Recovery.Running;

/// <summary>One line of a journal.</summary>
/// <param name="Text">Result or reason.</param>
/// <param name="Seconds">How long it took; 0 when it begins.</param>
/// <param name="Outcome">When it ended.</param>
public sealed record JournalEntry(
    DateTimeOffset At,
    string Step,
    RunEventKind Kind,
    string Text,
    double Seconds,
    StepOutcome? Outcome = null
)
{
    /// <summary>
    /// The findings about the restored data, without preflight findings: a slow disk deserves a warning but does not degrade the restore.
    /// </summary>
    [JsonIgnore]
    public IReadOnlyList<Finding> OutcomeFindings =>
        Step.EndsWith("/preflight", StringComparison.Ordinal) ? [] : Outcome?.Findings ?? [];
}
