using Dr.Application.Configuration;
using Dr.Findings;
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

        // The reasons and the warnings that count are printed once, in the list at the end.
        ItemsText.Write(
            console,
            [.. report.Rows.Select(row => row.State == ItemState.Reached ? row : row with { Reason = null })],
            "reached"
        );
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
        var deployers = report.Findings.Where(finding => finding.Code == Codes.Objects.Deployer).ToList();
        console.Findings([.. report.Findings.Except(report.Problems).Except(deployers)]);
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
            WriteRemaining(console, report);
        }

        if (deployers.Count > 0)
        {
            console.Heading("Before you resume what deploys the application");
            console.FindingLines(deployers);
        }

        if (report.Undo is { } command)
        {
            console.Heading("To return to the state before this run");

            // Written without wrapping, so that it can be copied.
            console.Profile.Out.Writer.WriteLine(TerminalText.Escape(command));
        }
    }

    /// <summary>What the user must know of one run among several.</summary>
    public static void WriteSummary(IAnsiConsole console, RestoreReport report)
    {
        console.Facts(
            ("from", ItemsText.Origin(report.Origin, report.Rows)),
            ("run", $"{report.Run}"),
            ("outcome", report.Headline)
        );
        WriteRemaining(console, report);
        console.FindingLines([
            .. report
                .Findings.Where(finding =>
                    finding.Code
                        is Codes.Objects.Deployer
                            or Codes.Objects.OtherTarget
                            or Codes.Objects.TypeMissing
                            or Codes.Volumes.OlderFiles
                            or Codes.Volumes.Limit
                )
                .Except(report.Problems),
        ]);
        if (report.Undo is { } command)
        {
            console.Profile.Out.Writer.WriteLine(TerminalText.Escape($"  to undo it: {command}"));
        }
    }

    private static void WriteRemaining(IAnsiConsole console, RestoreReport report)
    {
        var problems = report.Problems;
        if (report.Rows.Count == 0)
        {
            console.WriteLine("  nothing was restored");
        }

        foreach (var row in report.Rows.Where(row => row.State != ItemState.Reached))
        {
            var hasFinding = problems.Any(finding => finding.Message == row.Reason && finding.Subject == row.Name);
            console.WriteLine($"  {ItemsText.Describe(hasFinding ? row with { Reason = null } : row, "")}");
        }

        console.FindingLines(problems);
        if (report.MustBeRestarted.Count > 0)
        {
            console.WriteLine($"  restart {string.Join(", ", report.MustBeRestarted)}");
        }
    }

    private static string Took(RestoreReport report)
    {
        var took = HumanText.Duration(TimeSpan.FromSeconds(report.Seconds));
        return report.EstimatedSeconds is { } message
            ? $"{took}; the plan said {HumanText.Duration(TimeSpan.FromSeconds(message))}"
            : took;
    }
}
