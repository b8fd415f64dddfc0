using Dr.Application.Configuration;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Recovery;
using Dr.Segments;
using Spectre.Console;

namespace Dr.Restore.Views;

/// <summary>What <c>--verbose</c> prints above a plan or a report: every step, decision and item.</summary>
internal static class RunDetails
{
    public static void Write(IAnsiConsole console, RestorePlan plan, IReadOnlyList<PlanLines> parts)
    {
        var captured = parts.FirstOrDefault(part => part.CapturedAt is not null)?.CapturedAt is { } at
            ? $", captured {HumanText.Time(at)}"
            : "";
        var origin = plan.Inventory.Rollback?.Undoes is { } run
            ? $"the state before {run}"
            : $"{Origin(plan.Origin, plan.Items)}{captured}";
        console.Facts([
            ("cluster", $"{plan.Inventory.Cluster}"),
            ("from", origin),
            .. parts.SelectMany(part => part.Lines),
            ("run", $"{plan.Run}"),
        ]);
        console.Heading("Decisions");
        foreach (var decision in plan.Decisions)
        {
            console.MarkupLine($"[bold]{Markup.Escape(decision.What)}[/]: {Markup.Escape(decision.Value)}");
            console.MarkupLine($"  [grey]{Markup.Escape(decision.Why)}[/]");
        }

        WriteItems(console, plan.Items, "can be reached");
        console.Heading("Steps");
        var steps = Tables.Create("STEP", "WHAT", ">ABOUT", "TO UNDO");
        foreach (var step in plan.Steps)
        {
            steps.Row(
                step.Id,
                step.Title,
                step.EstimatedSeconds is { } seconds ? $"about {Duration(seconds)}" : "-",
                step.Undo
            );
        }

        console.Write(steps);
        console.WriteLine();
    }

    public static void Write(IAnsiConsole console, RestoreReport report, IReadOnlyList<ISourceModule> modules)
    {
        var steps = Tables.Create("STEP", ">TOOK", "RESULT");
        foreach (var step in report.Steps)
        {
            steps.Row(step.Step, Duration(step.Seconds), step.Result);
        }

        console.Write(steps);
        WriteItems(console, report.Rows, "reached");
        console.WriteLine();
        console.Facts([
            ("cluster", $"{report.Cluster}"),
            ("from", report.Undoes is { } run ? $"the state before {run}" : Origin(report.Origin, report.Rows)),
            ("run", $"{report.Run}"),
            (
                "steps took",
                Duration(report.Seconds)
                    + (report.EstimatedSeconds is { } planned ? $"; the plan said {Duration(planned)}" : "")
            ),
            .. SectionsOf(report, modules).SelectMany(section => section.Lines),
        ]);
        console.WriteLine();
    }

    public static List<ReportLines> SectionsOf(RestoreReport report, IReadOnlyList<ISourceModule> modules) =>
        [
            .. modules
                .SelectMany(module => module.Describe(report))
                .OrderBy(section => new PartCatalog(modules)[section.Part].Order),
        ];

    /// <param name="success">The word for an item without a problem.</param>
    public static string Describe(RestoreItem item, string success)
    {
        var state = item switch
        {
            { State: not ItemState.Reached } => RestoreOutcome.Describe(item.State).ToUpperInvariant(),
            { IsKept: true } => "kept",
            { IsDryRun: true } => "dry run",
            _ => success,
        };
        var moment = item is { Moment: { } time, State: not ItemState.NotRestored }
            ? $", as of {RestoreMoment.Text(time)}"
            : "";
        return $"{item}: {state}{moment}{(item.Reason is null ? "" : $"; {item.Reason}")}";
    }

    private static void WriteItems(IAnsiConsole console, IReadOnlyList<RestoreItem> items, string success)
    {
        console.Heading("Items");
        foreach (var item in items)
        {
            console.WriteLine($"  {Describe(item, success)}");
        }
    }

    /// <summary>Names the requested moment only if no item is older.</summary>
    private static string Origin(RestoreOrigin origin, IReadOnlyList<RestoreItem> items) =>
        $"{(items.Any(item => item.State == ItemState.Older) ? origin with { At = null } : origin)}";

    private static string Duration(double seconds) => HumanText.Duration(TimeSpan.FromSeconds(seconds));
}
