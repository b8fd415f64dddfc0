using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Recovery;
using Spectre.Console;

namespace Dr.Restore.Views;

/// <summary>Renders a plan for the terminal.</summary>
internal static class PlanText
{
    public static void Write(IAnsiConsole console, RestorePlan plan, IReadOnlyList<ISourceModule> modules)
    {
        WriteConsequences(console, plan, modules);
        console.Heading("Steps");
        var steps = Tables.Create("STEP", "WHAT", ">ABOUT", "TO UNDO");
        foreach (var step in plan.Steps)
        {
            steps.Row(step.Id, step.Title, About(step.EstimatedSeconds) ?? "-", step.Undo);
        }

        console.Write(steps);
    }

    /// <summary>Writes what the user confirms: what will be created and destroyed, and the decisions.</summary>
    public static void WriteConsequences(IAnsiConsole console, RestorePlan plan, IReadOnlyList<ISourceModule> modules)
    {
        var parts = modules
            .OrderBy(module => module.Definitions[0].Order)
            .Select(module => module.Describe(plan))
            .OfType<PlanLines>()
            .ToList();
        var captured = parts.Find(part => part.CapturedAt is not null)?.CapturedAt is { } at
            ? $", captured {HumanText.Time(at)}"
            : "";
        console.Facts([
            ("cluster", $"{plan.Inventory.Cluster}"),
            (
                "from",
                plan.Inventory.Rollback?.Undoes is { } run
                    ? $"the state before {run}"
                    : $"{ItemsText.Origin(plan.Origin, plan.Items)}{captured}"
            ),
            .. parts.SelectMany(part => part.Lines),
            ("run", $"{plan.Run}"),
            ("takes", About(plan.EstimatedSeconds) ?? AtLeast(plan.LeastSeconds)),
        ]);
        foreach (var (heading, columns, rows) in parts.Select(part => part.Table).OfType<PlanTable>())
        {
            var table = Tables.Create(columns);
            rows.ToList().ForEach(table.Row);
            console.Heading(heading);
            console.Write(table);
        }

        console.Heading("Decisions");
        foreach (var decision in plan.Decisions)
        {
            console.MarkupLine($"[bold]{Markup.Escape(decision.What)}[/]: {Markup.Escape(decision.Value)}");
            console.MarkupLine($"  [grey]{Markup.Escape(decision.Why)}[/]");
        }
        ItemsText.Write(console, plan.Items, "can be reached");
        console.Findings(plan.Notices);
    }

    private static string? About(double? seconds) =>
        seconds is { } known ? $"about {HumanText.Duration(TimeSpan.FromSeconds(known))}" : null;

    private static string AtLeast(double seconds) =>
        seconds < 1
            ? "unknown until a similar run or drill has finished"
            : $"at least {HumanText.Duration(TimeSpan.FromSeconds(seconds))}; a full estimate needs a finished run or drill of this kind";
}
