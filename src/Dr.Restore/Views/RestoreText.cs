using Dr.Application.Configuration;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Wording;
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
            ("from", ItemsText.Origin(report.Origin, report.Rows)),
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
    }

    private static string Took(RestoreReport report)
    {
        var took = HumanText.Duration(TimeSpan.FromSeconds(report.Seconds));
        return report.EstimatedSeconds is { } message
            ? $"{took}; the plan said {HumanText.Duration(TimeSpan.FromSeconds(message))}"
            : took;
    }
}
