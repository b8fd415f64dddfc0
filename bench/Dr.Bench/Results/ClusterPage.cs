using System.Globalization;
using Dr.Bench.Comparisons;
using Dr.Bench.Measuring;

namespace Dr.Bench.Results;

/// <summary>Writes the Markdown page and the raw results of the cluster benchmark.</summary>
internal static class ClusterPage
{
    private const string Limits =
        "Each machine is limited to 30 % of one CPU, because lab machines share one host's CPUs and real machines do not.";

    private const string FirstRun = """
        Round 0 is the first run on these machines and is excluded from the other results on this page. Its plan has no history,
        so it estimates only the snapshot transfer, from a short test, and not the total time.
        """;

    /// <returns>The page's path.</returns>
    public static string Write(ClusterFigures figures, IReadOnlyList<Command> contenders, string folder)
    {
        var title = string.Create(
            CultureInfo.InvariantCulture,
            $"Five-machine restore benchmark, {figures.Date.UtcDateTime:yyyy-MM-dd}"
        );
        var page = new ResultsText("cluster", title, figures.Date, figures.Rounds);
        page.Section(
            "Targets",
            MarkdownTable.Of(["figure", "measured", "target", ""], Targets(figures).Select(target => target.Row))
        );
        page.Section("Machine and versions", ResultsText.Facts(figures.Machine, figures.LoadAtEnd, figures.Versions));
        page.Section(
            $"Restore of {figures.MiB} MiB of values to five lab machines: each has 30 % of one CPU, all share one disk",
            $"{Limits}\n\n{ResultsText.Table(figures.Restores, contenders, "server cpu s")}"
        );
        page.Section(
            "Estimated and actual duration",
            $"{FirstRun}\n\n{MarkdownTable.Of(["round", "estimate s", "actual s"], figures.Estimates.Select(Row))}"
        );
        page.Section(
            "Contenders",
            string.Concat(contenders.Select(contender => $"- **{contender.Name}**: {contender.What}\n"))
        );
        return page.Write(figures, folder);
    }

    private static string[] Row(Estimate one) =>
        [
            one.Round == 0 ? "0, the first run" : $"{one.Round}",
            one switch
            {
                { Requests: { } whole } => $"{whole:0.0}",
                { AtLeast: > 0 and var known } => $"at least {known:0.0}",
                _ => "nothing",
            },
            $"{one.Took:0.0}",
        ];

    private static IEnumerable<Target> Targets(ClusterFigures figures) =>
        [
            Target.Against(figures.Restores, ClusterComparison.Ours, ClusterComparison.ByHand, 0.5),
            new(
                "error of the plan's estimate (worst round)",
                // A missing estimate counts as an error of 100 %.
                figures
                    .Estimates.Where(estimate => estimate.Round > 0)
                    .Max(estimate => Math.Abs((estimate.Requests ?? 0) - estimate.Took) / estimate.Took * 100),
                25,
                " %"
            ),
        ];
}
