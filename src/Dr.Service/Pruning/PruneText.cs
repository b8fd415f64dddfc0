using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Wording;
using Dr.Retention;
using Spectre.Console;

namespace Dr.Service.Pruning;

/// <summary>Formats prune plans and reports.</summary>
internal static class PruneText
{
    public static void Plan(this IAnsiConsole console, PrunePlan plan)
    {
        var table = Tables.Create("POINT", "STATE", ">SIZE", "", "WHY");
        foreach (var decision in plan.Decisions)
        {
            table.Row(
                $"{decision.Id}",
                decision.State is { } state ? state.Word() : "no point",
                HumanText.Size(decision.StoredSize),
                decision.Stays ? "stays" : "GOES",
                string.Join("; ", decision.Reasons)
            );
        }

        console.Write(table);
    }

    public static string Summary(PruneReport report)
    {
        var left = report.Plan.Decisions.Count - report.Removed.Count;
        var removed =
            $"removed {HumanText.Count(report.Removed.Count, "point")}, {HumanText.Size(report.RemovedSize)}"
            + (report.RemovedSegments > 0 ? $", and {HumanText.Count(report.RemovedSegments, "segment")}" : "");
        return report.Postponed > 0
            ? $"{removed}; {left} left, of which {report.Postponed} will be removed later"
            : $"{removed}; {left} left";
    }
}
