using Dr.EndToEnd.Tests.Kit;

namespace Dr.EndToEnd.Tests.Twins;

/// <summary>The result of one mistake.</summary>
/// <param name="Planned">Its number and kind.</param>
/// <param name="Steps">The mistake and the ordinary changes around it.</param>
/// <param name="Undo">Null if the round failed before Dr ran.</param>
/// <param name="Problems">Why it did not pass.</param>
internal sealed record RoundReport(
    PlannedMistake Planned,
    IReadOnlyList<string> Steps,
    ProgramResult? Undo,
    IReadOnlyList<string> Problems
)
{
    public TimeSpan Duration { get; init; }

    public TimeSpan UndoDuration { get; init; }

    /// <summary>The clusters were equal after the undo, and after the next upgrade.</summary>
    public bool IsEqual { get; init; }

    public bool Passed => Problems.Count == 0;

    public bool EndedWithZero => Undo?.ExitCode == 0;

    public string Summary =>
        $"{Planned.Number, 3} {Planned.Kind, -22} exit {Undo?.ExitCode.ToString() ?? "-", -2} {Duration.TotalSeconds, 5:0.0} s"
        + $" (undo {UndoDuration.TotalSeconds:0.0} s) {(Passed ? "passed" : "FAILED")}{(IsEqual ? "" : ", differs")}";

    public string Details =>
        string.Join(
            '\n',
            [$"--- mistake {Planned.Number}, {Planned.Kind}", .. Steps, .. Problems, Undo?.Error, Undo?.Output]
        );
}
