using System.Text.Json.Serialization;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.CommandLine.Screens;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Spectre.Console;

namespace Dr.Restore.Views;

/// <summary>The plans or the results of a restore of all applications.</summary>
internal sealed record BatchReport(ClusterName Cluster, IReadOnlyList<BatchResult> Applications)
{
    /// <summary>Null for the plans.</summary>
    public RunId? Run { get; init; }

    /// <summary>The command that continues it.</summary>
    public string? Resume { get; init; }

    public string? Headline => Run is null ? null : Result.Headline;

    [JsonIgnore]
    public ErrorCode? Outcome =>
        Applications.Any(result => result.Report?.Damaged == true) ? ErrorCode.Damaged : Result.Code;

    private RestoreOutcome Result =>
        RestoreOutcome.Of(
            [.. Applications.Select(result => result.Row)],
            [],
            new PartEffect(HasWritten: Applications.Any(result => result.Run is not null))
        );

    public static RestoreItem RowOf(string application) => new(RestoreParts.Objects, $"namespace/{application}");

    public void ShowPlans(IAnsiConsole console, Invocation invocation)
    {
        foreach (var result in Applications.Where(result => result.Plan is not null))
        {
            console.Heading(result.Row.Name);
            PlanText.Write(console, result.Plan!, invocation);
        }

        WriteRows(console, "to be restored", invocation);
        var items = ItemsText.ForPlan(invocation);
        var rows = Applications.Select(result => result.Row).ToList();
        console.Show(
            new Screen { Facts = [.. items.Reached("to restore", rows)], Problems = items.Problems(rows, []) }
        );
    }

    /// <param name="runs">The folder of all runs.</param>
    public void Show(IAnsiConsole console, string runs, Invocation invocation)
    {
        var reports = Applications.Select(result => result.Report).OfType<RestoreReport>().ToList();

        // These come first, so that the problems are on the last screen.
        if (reports.Select(report => report.Undo).OfType<string>().ToList() is [_, ..] undos)
        {
            console.Show(new Screen { Next = [new("To undo it for one application", undos)] });
        }

        WriteRows(console, "reached", invocation);
        var items = ItemsText.ForReport(invocation);
        var canResume = Applications.Any(result => result is { Row.State: not ItemState.Reached, WasTried: true });
        console.Show(
            new Screen
            {
                Facts =
                [
                    (Screen.Outcome, Result.Headline),
                    .. items.Reached("restored", Applications.Select(result => result.DatedRow())),
                    ("run", $"{Run}; the report of each application is below {runs}"),
                ],
                Problems = items.Problems(
                    [.. Applications.SelectMany(result => result.Causes())],
                    [.. reports.SelectMany(RestoreText.WithOneWayBack)]
                ),
                Next = canResume ? [new("When you have removed the causes", Resume!)] : [],
            }
        );
    }

    private void WriteRows(IAnsiConsole console, string success, Invocation invocation)
    {
        if (invocation.IsVerbose)
        {
            console.Heading("Applications");
            foreach (var result in Applications)
            {
                console.WriteLine($"  {RunDetails.Describe(result.Row with { Part = result.Row.Name }, success)}");
            }
        }

        console.WriteLine();
    }
}
