using Dr.Application.Configuration;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Recovery;
using Spectre.Console;

namespace Dr.Restore.Views;

/// <summary>Renders a restore report for the terminal.</summary>
internal static class RestoreText
{
    public static void Write(IAnsiConsole console, RestoreReport report, IReadOnlyList<ISourceModule> modules)
    {
        var steps = Tables.Create("STEP", ">TOOK", "RESULT");
        foreach (var step in report.Steps)
        {
            steps.Row(step.Step, HumanText.Duration(TimeSpan.FromSeconds(step.Seconds)), step.Result);
        }

        console.Write(steps);
        ItemsText.Write(console, report.Rows, "reached");
        console.WriteLine();
        console.Facts([
            ("cluster", $"{report.Cluster}"),
            (
                "from",
                report.Undoes is { } run ? $"the state before {run}" : ItemsText.Origin(report.Origin, report.Rows)
            ),
            ("run", $"{report.Run}"),
            ("took", Took(report)),
            .. modules
                .SelectMany(module => module.Describe(report))
                .OrderBy(section => new PartCatalog(modules)[section.Part].Order)
                .SelectMany(section => section.Lines),
            ("outcome", report.Headline),
        ]);
        console.Findings(report.Findings);
        if (report.MustBeRestarted.Count > 0)
        {
            console.Heading("Restart these: they hold revisions of the old cluster");
            foreach (var component in report.MustBeRestarted)
            {
                console.WriteLine($"  {component}");
            }
        }

        if (report.Outcome is { } code)
        {
            console.Heading($"Lost, not checked or left to do (exit code {(int)code})");
            foreach (var line in Remaining(report))
            {
                console.WriteLine($"  {line}");
            }
        }

        if (report.Undo is { } command)
        {
            console.Heading("To return to the state before this rollback");

            // Written without wrapping, so that it can be copied.
            console.Profile.Out.Writer.WriteLine(TerminalText.Escape(command));
        }
    }

    // One line each, so that the end of a log has the whole list. Further lines of a message are under the findings.
    private static IEnumerable<string> Remaining(RestoreReport report)
    {
        var missed = report.Rows.Where(row => row.State != ItemState.Reached).ToList();
        var problems = report.Problems.OrderByDescending(finding => finding.Severity).ToList();
        if (report.Rows.Count == 0)
        {
            yield return "nothing was restored";
        }

        foreach (var row in missed)
        {
            var cause = problems.Find(finding => finding.Message == row.Reason && finding.Subject == row.Name);
            problems.RemoveAll(finding => finding == cause);
            yield return Line(ItemsText.Describe(row, ""), cause?.Hint ?? "");
        }

        foreach (var finding in problems)
        {
            yield return Line($"{finding.Code} {finding.Subject}: {finding.Message}", finding.Hint);
        }

        if (report.MustBeRestarted.Count > 0)
        {
            yield return $"restart {string.Join(", ", report.MustBeRestarted)}";
        }
    }

    private static string Line(string problem, string hint) =>
        problem.Split('\n')[0] + (hint.Length > 0 ? $"; hint: {hint}" : "");

    private static string Took(RestoreReport report)
    {
        var took = HumanText.Duration(TimeSpan.FromSeconds(report.Seconds));
        return report.EstimatedSeconds is { } message
            ? $"{took}; the plan said {HumanText.Duration(TimeSpan.FromSeconds(message))}"
            : took;
    }
}
