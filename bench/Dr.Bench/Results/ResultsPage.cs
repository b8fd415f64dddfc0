using System.Globalization;
using Dr.Bench.Comparisons;
using Dr.Bench.Measuring;

namespace Dr.Bench.Results;

/// <summary>Writes the Markdown page and the raw results of the etcd benchmark.</summary>
internal static class ResultsPage
{
    /// <returns>The page's path.</returns>
    public static string Write(Figures figures, IReadOnlyList<Command> contenders, string folder)
    {
        var title = string.Create(
            CultureInfo.InvariantCulture,
            $"etcd benchmark: speed and resource use, {figures.Date.UtcDateTime:yyyy-MM-dd}"
        );
        var page = new ResultsText("etcd", title, figures.Date, figures.Rounds);
        page.Section(
            "Targets",
            MarkdownTable.Of(["figure", "measured", "target", ""], Targets.Of(figures).Select(target => target.Row))
        );
        page.Section("Machine and versions", ResultsText.Facts(figures.Machine, figures.LoadAtEnd, figures.Versions));
        page.Section(
            $"Capture: {figures.Keys} keys, {figures.LargeMiB} MiB of values",
            ResultsText.Table(figures.Captures, contenders, "etcd cpu s")
        );
        page.Section(
            $"Capture of {figures.SmallMiB} MiB: memory does not grow with size",
            ResultsText.Table(figures.SmallCaptures, contenders, "etcd cpu s")
        );
        page.Section(
            "Restore: from the sealed object to five healthy members with equal hashes",
            ResultsText.Table(figures.Restores, contenders, "members' cpu s")
        );
        page.Section("Put latency of the captured member, in milliseconds", Latencies(figures.Latencies));
        page.Section("Capture time by stage: each stage alone", Stages(figures));
        page.Section("Contenders", string.Concat(contenders.Select(round => $"- **{round.Name}**: {round.What}\n")));
        return page.Write(figures, folder);
    }

    private static string Latencies(IReadOnlyList<LatencyRound> all) =>
        all.Count == 0
            ? ""
            : MarkdownTable.Of(
                ["", "p50", "p99", "p99 min–max", "largest", "captures", "puts"],
                all.GroupBy(round => round.Contender)
                    .Select(rounds =>
                        (IReadOnlyList<string>)
                            [
                                rounds.Key,
                                $"{Statistics.Median(rounds.Select(round => round.P50)):0.00}",
                                $"{Statistics.Median(rounds.Select(round => round.P99)):0.0}",
                                $"{rounds.Min(round => round.P99):0.0}–{rounds.Max(round => round.P99):0.0}",
                                $"{rounds.Max(round => round.Most):0}",
                                $"{rounds.Sum(round => round.Captures)}",
                                $"{rounds.Sum(round => round.Puts)}",
                            ]
                    )
            );

    private static string Stages(Figures figures) =>
        figures.Stages.Count == 0
            ? ""
            : MarkdownTable.Of(
                ["stage", "input MiB", "wall s", "cpu s", "cpu s per GiB of snapshot"],
                figures.Stages.Select(stage =>
                    (IReadOnlyList<string>)
                        [
                            stage.Stage,
                            $"{stage.Bytes / 1048576.0:0}",
                            $"{stage.Wall:0.00}",
                            $"{stage.Cpu:0.00}",
                            $"{stage.PerGiB:0.00}",
                        ]
                )
            );
}
