using Dr.Application.Configuration;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.CommandLine.Screens;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Recovery;
using Spectre.Console;

namespace Dr.Restore.Views;

/// <summary>A report for the user: what is back and as of when, what is not and why, and the next command.</summary>
internal static class RestoreText
{
    /// <param name="file">The report as JSON.</param>
    public static void Write(IAnsiConsole console, RestoreReport report, string file, Invocation invocation)
    {
        var modules = invocation.Modules();
        if (invocation.IsVerbose)
        {
            RunDetails.Write(console, report, modules);
        }

        var sections = RunDetails.SectionsOf(report, modules);
        var items = ItemsText.ForReport(invocation);
        var checks = sections.SelectMany(section => section.Checked).ToList();
        (string Name, string Value)[] facts =
        [
            (Screen.Outcome, report.Headline),
            .. items.Reached("restored", report.HasWritten ? report.Rows : []),
            ("from", invocation.IsVerbose ? "" : OriginOf(report)),
            ("checked", string.Join("; ", checks)),
            .. sections.SelectMany(section => section.Summary),
            ("took", Took(report)),
            ("report", file),
        ];
        var problems = items
            .Problems(report.Rows, invocation.IsVerbose ? report.Findings : WithOneWayBack(report))
            .Select(problem => problem with { Hint = ResumeHints.Complete(problem.Hint, invocation) });
        console.Show(
            new Screen
            {
                Facts = [.. facts.Where(fact => fact.Value.Length > 0)],
                Problems = [.. problems, .. Restarts(report)],
                Next = report.Undo is { } command ? [new("To undo this", command)] : [],
            }
        );
    }

    /// <summary>Its findings, without the folder of replaced objects if a command undoes the run.</summary>
    public static List<Finding> WithOneWayBack(RestoreReport report) =>
        [.. report.Findings.Where(finding => report.Undo is null || finding.Code != Codes.Objects.OldVersionsKept)];

    // For a moment, the point is only where the replay has started.
    private static string OriginOf(RestoreReport report) =>
        report switch
        {
            { Undoes: { } run } => $"the state before {run}",
            { Origin.At: null } => $"{report.Origin}",
            _ => "",
        };

    private static IEnumerable<Problem> Restarts(RestoreReport report) =>
        report.MustBeRestarted.Count == 0
            ? []
            :
            [
                new(
                    Severity.Warning,
                    "to do",
                    $"restart {string.Join(", ", report.MustBeRestarted)}: they hold revisions of the old cluster"
                ),
            ];

    private static string Took(RestoreReport report) =>
        Rough(report.Seconds)
        + report switch
        {
            { ControlPlaneSeconds: { } up } => $"; the cluster was up after {Rough(up)}",
            { DownSeconds: { } down, Application.State: ApplicationState.Works } =>
                $"; the workloads were down for at most {Rough(down)}",
            _ => "",
        };

    private static string Rough(double seconds) => HumanText.Rough(TimeSpan.FromSeconds(seconds));
}
