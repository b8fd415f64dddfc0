using Dr.Application.Configuration;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.CommandLine.Screens;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Recovery;
using Spectre.Console;

namespace Dr.Restore.Views;

/// <summary>A plan for the user: what changes, what is lost, and how long it takes.</summary>
internal static class PlanText
{
    private const string Unknown = "unknown until a similar run or drill has finished";

    public static void Write(IAnsiConsole console, RestorePlan plan, Invocation invocation)
    {
        var modules = invocation.Modules();
        var parts = modules
            .OrderBy(module => module.Definitions[0].Order)
            .Select(module => module.Describe(plan))
            .OfType<PlanLines>()
            .ToList();
        if (invocation.IsVerbose)
        {
            RunDetails.Write(console, plan, parts);
        }

        console.Show(new Screen { Title = TitleOf(plan, parts) });
        foreach (var (heading, columns, rows) in parts.Select(part => part.Table).OfType<PlanTable>())
        {
            var table = Tables.Create(columns);
            rows.ToList().ForEach(table.Row);
            console.Heading(heading);
            console.Write(table);
        }

        console.WriteLine();
        console.Show(
            new Screen
            {
                Facts =
                [
                    .. parts.SelectMany(part => part.Summary),
                    .. plan
                        .Decisions.Select(decision => decision.Row)
                        .OfType<(string Label, string)>()
                        .OrderBy(row => row.Label is "downtime" or "undo"),
                    .. Takes(plan),
                ],
                Problems = ItemsText.ForPlan(invocation).Problems(plan.Items, plan.Notices),
            }
        );
    }

    private static string TitleOf(RestorePlan plan, List<PlanLines> parts)
    {
        var cluster = plan.Inventory.Cluster;

        // The files of a point may be older than its objects.
        var oldest = plan.Items.Where(item => item.State == ItemState.Reached).Min(item => item.Moment);
        var time = plan.Origin.At ?? oldest ?? parts.Find(part => part.CapturedAt is not null)?.CapturedAt;
        var moment = time is { } at ? $"{HumanText.Time(at)}{AgeOf(at, plan)}" : $"{plan.Origin}";
        return plan.Inventory.Rollback switch
        {
            { Undoes: { } run } rollback => $"Roll back {rollback} of {cluster} to the state before {run}",
            { Data: not null } rollback => $"Restore the data of {rollback} of {cluster} as of {moment}",
            { } rollback => $"Roll back {rollback} of {cluster} to {moment}",
            _ => $"Restore {cluster} from {plan.Origin with { At = null }}{(time is null ? "" : $", as of {moment}")}",
        };
    }

    private static string AgeOf(DateTimeOffset time, RestorePlan plan) =>
        time < plan.PlannedAt ? $" ({HumanText.Age(plan.PlannedAt - time)} ago)" : "";

    // A rollback has its downtime among the decisions.
    private static IEnumerable<(string, string)> Takes(RestorePlan plan) =>
        plan switch
        {
            { EstimatedSeconds: { } seconds } => [("takes", $"about {Rough(seconds)}")],
            { Inventory.Rollback: not null } => [],
            { LeastSeconds: >= 1 } => [("takes", $"at least {Rough(plan.LeastSeconds)}; the rest is {Unknown}")],
            _ => [("takes", Unknown)],
        };

    private static string Rough(double seconds) => HumanText.Rough(TimeSpan.FromSeconds(seconds));
}
