using System.Globalization;
using Dr.Bench.Measuring;
using Dr.Bench.Stages;

namespace Dr.Bench.Results;

/// <summary>Writes the Markdown page and the raw results of the objects benchmark.</summary>
internal static class ObjectsPage
{
    /// <returns>The page's path.</returns>
    public static string Write(ObjectsFigures figures, IReadOnlyList<Command> contenders, string folder)
    {
        var title = string.Create(
            CultureInfo.InvariantCulture,
            $"Cluster objects benchmark: speed and resource use, {figures.Date.UtcDateTime:yyyy-MM-dd}"
        );
        var page = new ResultsText("objects", title, figures.Date, figures.Rounds);
        page.Section(
            "Targets",
            MarkdownTable.Of(
                ["figure", "measured", "target", ""],
                ObjectsTargets.Of(figures).Select(target => target.Row)
            )
        );
        page.Section("Machine and versions", ResultsText.Facts(figures.Machine, figures.LoadAtEnd, figures.Versions));
        page.Section(
            $"Export: {figures.Objects} objects",
            ResultsText.Table(figures.Exports, contenders, "server cpu s")
        );
        page.Section(
            $"Restore: {figures.Restored} objects into a new cluster",
            ResultsText.Table(figures.Loads, contenders, "server cpu s")
        );
        page.Section("Restore time by step", MySqlPage.Steps(figures.Steps));
        page.Section("Dr's time by stage: each stage alone, in one thread", Stages(figures));
        page.Section(
            "Contenders",
            string.Concat(contenders.Select(contender => $"- **{contender.Name}**: {contender.What}\n"))
        );
        return page.Write(figures, folder);
    }

    private static string Stages(ObjectsFigures figures) =>
        figures.Stages.Count == 0
            ? ""
            : MarkdownTable.Of(
                ["stage", "input MiB", "wall s", "our cpu s", "our cpu µs per object"],
                figures.Stages.Select(stage => Row(stage, figures))
            );

    private static IReadOnlyList<string> Row(StageCost one, ObjectsFigures figures)
    {
        var objects = one.Stage.StartsWith("restore", StringComparison.Ordinal)
            ? figures.Restored
            : figures.ServedObjects;
        return
        [
            one.Stage,
            $"{one.Bytes / 1048576.0:0}",
            $"{one.Wall:0.00}",
            $"{one.Cpu:0.00}",
            $"{one.Cpu / objects * 1e6:0}",
        ];
    }
}
