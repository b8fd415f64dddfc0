using Dr.Drills;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Spectre.Console;

namespace Dr.Restore.Views;

/// <summary>Renders a drill report for the terminal.</summary>
internal static class DrillText
{
    public static void Write(IAnsiConsole console, DrillView view)
    {
        var drill = view.Report;
        var steps = Tables.Create("STEP", ">TOOK", "RESULT");
        foreach (var step in drill.Steps)
        {
            steps.Row(step.Step, Duration(step.Seconds), step.Passed ? step.Result : $"FAILED: {step.Result}");
        }

        console.Write(steps);
        console.WriteLine();
        console.Facts([
            ("cluster", $"{drill.Cluster}"),
            ("point", $"{drill.Point}"),
            ("restore took", drill.RestoreSeconds is { } took ? Duration(took) : "did not finish"),
            .. drill.PredictedSeconds is { } all ? new[] { ("with all volumes", $"about {Duration(all)}") } : [],
            .. ApplicationText.Lines(drill.ControlPlaneSeconds, drill.Applications),
            ("last time", drill.Before is { } before ? Compared(before) : "no previous drill"),
            .. drill.Covered.Select(part => (part.Part, part.Text)),
            .. drill.NotCovered.Select(part => (part.What, $"not tried: {part.Why}")),
            ("evidence", view.Key),
            ("page", view.Page),
            ("outcome", Outcome(drill.Outcome)),
        ]);
        foreach (var change in drill.Before?.Deviations ?? [])
        {
            console.WriteLine($"  {change.Step}: {Took(change.Before)} then, {Took(change.Now)} now");
        }

        console.Findings(drill.Findings);
    }

    private static string Compared(DrillComparison before) =>
        $"{HumanText.Time(before.At)}, {Duration(before.Seconds)} in all; "
        + (
            before.Deviations.Count == 0
                ? "no step differed significantly"
                : $"{before.Deviations.Count} steps differed"
        );

    private static string Outcome(DrillOutcome outcome) =>
        outcome switch
        {
            DrillOutcome.Passed => "passed: restored data matches the capture",
            DrillOutcome.Incomplete => "INCOMPLETE: not all data were restored and compared",
            _ => "FAILED: see the findings",
        };

    private static string Took(double? seconds) => seconds is { } known ? Duration(known) : "not run";

    private static string Duration(double seconds) => HumanText.Duration(TimeSpan.FromSeconds(seconds));
}
