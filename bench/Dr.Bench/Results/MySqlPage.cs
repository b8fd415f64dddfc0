using System.Globalization;
using Dr.Bench.Measuring;
using Dr.Bench.MySql;
using Dr.Bench.Stages;

namespace Dr.Bench.Results;

/// <summary>Writes the Markdown page and the raw results of the MySQL benchmark.</summary>
internal static class MySqlPage
{
    /// <returns>The page's path.</returns>
    public static string Write(MySqlFigures figures, IReadOnlyList<Command> contenders, string folder)
    {
        var title = string.Create(
            CultureInfo.InvariantCulture,
            $"MySQL benchmark: speed and resource use, {figures.Date.UtcDateTime:yyyy-MM-dd}"
        );
        var page = new ResultsText("mysql", title, figures.Date, figures.Rounds);
        page.Section(
            "Targets",
            MarkdownTable.Of(
                ["figure", "measured", "target", ""],
                MySqlTargets.Of(figures).Select(target => target.Row)
            )
        );
        page.Section("Machine and versions", ResultsText.Facts(figures.Machine, figures.LoadAtEnd, figures.Versions));
        page.Section(
            $"Dump: {figures.MiB:0} MiB of rows, {figures.LargestShare:P0} of them in one table",
            ResultsText.Table(figures.Dumps, contenders, "server cpu s")
        );
        page.Section(
            $"Restore: from the stored dump to a usable schema, over TCP, with a buffer pool of {figures.BufferPoolMiB} MiB",
            ResultsText.Table(figures.Loads, contenders, "server cpu s")
        );
        page.Section("Restore time by step", Steps(figures.Steps));
        page.Section("Dump time by stage: each stage alone, in one thread", Stages(figures.Stages));
        page.Section(
            "Contenders",
            string.Concat(contenders.Select(contender => $"- **{contender.Name}**: {contender.What}\n"))
        );
        return page.Write(figures, folder);
    }

    public static string Steps(IReadOnlyList<StepCost> all) =>
        all.Count == 0
            ? ""
            : MarkdownTable.Of(
                ["step", "wall s", "our cpu s", "server cpu s"],
                all.GroupBy(timing => timing.Step)
                    .Select(rounds =>
                        (IReadOnlyList<string>)
                            [
                                rounds.Key,
                                $"{Statistics.Median(rounds.Select(round => round.Wall)):0.00}",
                                $"{Statistics.Median(rounds.Select(round => round.Cpu)):0.00}",
                                $"{Statistics.Median(rounds.Select(round => round.ServerCpu)):0.00}",
                            ]
                    )
            );

    private static string Stages(IReadOnlyList<StageCost> all) =>
        all.Count == 0
            ? ""
            : MarkdownTable.Of(
                ["stage", "input MiB", "wall s", "our cpu s", "our cpu s per GiB of SQL", "server cpu s per GiB"],
                all.Select(stage =>
                    (IReadOnlyList<string>)
                        [
                            stage.Stage,
                            $"{stage.Bytes / 1048576.0:0}",
                            $"{stage.Wall:0.00}",
                            $"{stage.Cpu:0.00}",
                            $"{stage.PerGiB:0.00}",
                            $"{stage.ServerPerGiB:0.00}",
                        ]
                )
            );
}
