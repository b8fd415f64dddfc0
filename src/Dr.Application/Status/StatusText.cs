using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Wording;
using Spectre.Console;

namespace Dr.Application.Status;

/// <summary>The status of a cluster, for a terminal.</summary>
internal static class StatusText
{
    // What a line has beside its label.
    private const int ValueWidth = SmallTerminal.Columns - 20;
    private const int MaxProblems = 8;

    /// <param name="options">See <see cref="ApplicationCommands.OptionsFor"/>.</param>
    public static void Show(IAnsiConsole console, ClusterSummary summary, DateTimeOffset now, string options, bool all)
    {
        console.Heading($"{summary.Cluster}: {HeadlineOf(summary)}");
        console.Facts(FactsOf(summary, now));
        ApplicationStatusText.ShowRows(console, summary.Applications, now, all);
        ApplicationStatusText.ShowExtra(console, summary.BeyondRetention, all);
        ApplicationStatusText.ShowKept(console, summary.Kept, summary.Deleted, all);
        ApplicationStatusText.ShowDeleted(console, summary.Deleted, now, options, all);
        if (summary.IsOnlyOnThisMachine && summary.Sources.Any(source => source.Moment is not null))
        {
            console.WriteLine();
            console.WriteLine(OnlyHereText.Describe(summary.NewestProven is not null));
            console.WriteLine($"{OnlyHereText.NextStep}: see {OnlyHereText.Guide}");
        }

        console.Findings(ClusterVerdict.WithoutSummary(summary.Findings));
    }

    /// <summary>Ends an output that is longer than a screen, with one line for each kind of problem.</summary>
    public static void ShowProblems(IAnsiConsole console, IReadOnlyList<ClusterSummary> summaries)
    {
        var troubled = summaries
            .Where(summary => summary.State != ProtectionState.Protected || ProblemsOf(summary).Count > 0)
            .ToList();
        foreach (var summary in troubled)
        {
            var problems = ProblemsOf(summary);
            var shown = Math.Max(1, (MaxProblems / troubled.Count) - 1);
            console.Heading($"Problems of {summary.Cluster}: {HeadlineOf(summary)}");
            problems.Take(shown).ToList().ForEach(line => console.WriteLine(TerminalText.Escape(line)));
            if (problems.Count > shown)
            {
                console.WriteLine($"and {problems.Count - shown} more above");
            }
        }
    }

    /// <returns>Worst first.</returns>
    private static List<string> ProblemsOf(ClusterSummary summary)
    {
        var ofApplications = summary
            .Applications.Where(application => application.Problem is not null)
            .GroupBy(ApplicationStatusText.StateOf, application => application.Name);
        var named = summary
            .Applications.Where(application => application.Problem is not null)
            .Select(application => application.Name)
            .ToHashSet();
        var others = ClusterVerdict
            .WithoutSummary(summary.Findings)
            .Where(finding => finding.Application is null || !named.Contains(finding.Application))
            .GroupBy(finding => finding.Code, finding => finding.Subject);
        return
        [
            .. others
                .Concat(ofApplications)
                .Select(same =>
                    $"{same.Key}: {SmallTerminal.Join([.. same.Distinct()], SmallTerminal.Columns - same.Key.Length - 2)}"
                ),
        ];
    }

    private static List<(string, string)> FactsOf(ClusterSummary summary, DateTimeOffset now)
    {
        List<(string, string)> facts =
        [
            .. summary.Sources.Select(source => ($"loss of {source.Source}", source.Describe(now))),
        ];
        if (summary.State != ProtectionState.Unknown)
        {
            var proof = summary.ProvenAgeSeconds is { } age
                ? $"{summary.NewestProven}, data of {Time(age)} ago"
                : "none";
            facts.Add(("newest proof", $"{proof}; objective: {Time(summary.RpoSeconds)}"));
            facts.Add(("restore time", $"{RestoreTimeOf(summary)}; objective: {Time(summary.RtoSeconds)}"));
        }

        facts.AddRange(
            summary.Copies.Select(copy => ($"copy {copy.Name}", copy.Describe())).DefaultIfEmpty(("copies", "none"))
        );
        if (SourceLosses.WithoutCovered(summary.NotProtected, summary.Sources, summary.Applications) is [_, ..] names)
        {
            facts.Add(("not protected", SmallTerminal.Join(names, ValueWidth)));
        }

        return facts;
    }

    private static string RestoreTimeOf(ClusterSummary summary)
    {
        if (summary.RestoreSeconds is not { } seconds)
        {
            return "not measured";
        }

        var (figure, basis) = RestoreTimeText.OfCluster(
            seconds,
            summary.ControlPlaneSeconds,
            summary.RestoreLacksVolumes,
            summary.IsRehearsed,
            summary.Applications
        );
        return $"{figure} ({basis})";
    }

    private static string HeadlineOf(ClusterSummary summary)
    {
        var applications = summary.Applications.CountBy(application => application.State).ToDictionary();
        var state = summary switch
        {
            { State: ProtectionState.Protected } => "protected",
            { State: ProtectionState.Unprotected } => "NOT PROTECTED",
            { State: ProtectionState.Unknown } => "UNKNOWN: its store cannot be read",
            { NewestProven: null } => "NOT PROVEN YET",
            _ when applications.ContainsKey(ProtectionState.Unprotected) => "needs attention",
            _ when applications.Count > 0 && !applications.ContainsKey(ProtectionState.Protected) => "needs attention",
            _ when summary.Sources.Any(source => source.Moment is null) => "needs attention",
            _ => "protected, but needs attention",
        };
        return applications.Count == 0
            ? state
            : $"{state}; {ApplicationStatus.Tally(applications.GetValueOrDefault(ProtectionState.Protected), summary.Applications.Count)}";
    }

    private static string Time(double seconds) =>
        HumanText
            .Duration(TimeSpan.FromSeconds(seconds))
            .Replace(" 00 min", "", StringComparison.Ordinal)
            .Replace(" 00 s", "", StringComparison.Ordinal);
}
