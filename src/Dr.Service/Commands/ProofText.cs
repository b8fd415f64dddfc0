using Dr.Application.Proving;
using Dr.Application.Status;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.CommandLine.Screens;
using Dr.Infrastructure.Wording;
using Dr.Proofs;
using Spectre.Console;

namespace Dr.Service.Commands;

/// <summary>The result of a proof, for the user.</summary>
internal static class ProofText
{
    public static void Write(IAnsiConsole console, ProofReport report, Invocation invocation)
    {
        if (invocation.IsVerbose)
        {
            WriteDetails(console, report);
        }

        var problems = invocation.Problems;
        var compared = report
            .Rows.Where(row => row.State == SourceProofState.Compared)
            .ToLookup(row => row.Database is not null, row => row.Source);
        var exempt = report
            .Rows.Where(row => row.Database?.Exemption is not null)
            .OrderBy(row => row.Source, StringComparer.Ordinal)
            .ToList();
        var engines = string.Join(", ", exempt.Select(row => row.Database!.Engine).Distinct());
        var skipped = report
            .Trial.NotCovered.Where(part => !report.Findings.Any(finding => finding.Subject == part.What))
            .GroupBy(part => part.Why, part => part.What);
        (string Name, string Value)[] facts =
        [
            ("point", $"{report.Id}"),
            (Screen.Outcome, report.Headline),
            ("compared", problems.Names(compared[false])),
            (
                "databases",
                compared[true].Any()
                    ? $"{problems.Names(compared[true].Order(StringComparer.Ordinal))} passed the checks of their engines"
                    : ""
            ),
            (
                "only read",
                exempt.Count > 0
                    ? $"{problems.Names(exempt.Select(row => row.Source))}; Dr does not check these ({engines})"
                    : ""
            ),
            ("replayed", problems.Names((report.Changes?.Covered ?? []).Select(part => $"the changes of {part.Part}"))),
            .. skipped.Select(cause => ("not tried", $"{problems.Names(cause)}: {cause.Key}")),
        ];

        // The facts have these, and no step would change them.
        var known = exempt.Select(row => row.Source).ToHashSet();
        var findings = report.Findings.Where(finding =>
            invocation.IsVerbose || finding.IsDegrading || !known.Contains(finding.Subject)
        );
        console.Show(
            new Screen
            {
                Facts = [.. facts.Where(fact => fact.Value.Length > 0)],
                Problems = [.. problems.Of(findings)],
                Next = report.Trial.Passed is false
                    ? [new("To get a point that restores", $"dr-service backup {report.Cluster}")]
                    : [],
            }
        );
    }

    private static void WriteDetails(IAnsiConsole console, ProofReport report)
    {
        var trial = report.Trial;
        console.Facts([
            ("cluster", $"{report.Cluster}"),
            .. trial.Restore is { } restore
                ? [("restore took", HumanText.Duration(TimeSpan.FromSeconds(restore.Seconds)))]
                : Array.Empty<(string, string)>(),
            .. trial.Covered.Select(part => (part.Part, part.Text)),
            .. trial.Rows.Where(row => row.Database is not null).Select(row => (row.Source, row.Describe())),
            .. trial.NotCovered.Select(part => (part.What, $"not tried: {part.Why}")),
            .. (report.Changes?.Covered ?? []).Select(part => ($"changes of {part.Part}", part.Text)),
        ]);
        console.WriteLine();
    }
}
