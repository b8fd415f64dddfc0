using System.Globalization;
using Dr.Bench.Service;

namespace Dr.Bench.Results;

/// <summary>Writes the Markdown page and the raw results of the service benchmark.</summary>
internal static class ServicePage
{
    /// <returns>The page's path.</returns>
    public static string Write(ServiceFigures figures, string folder)
    {
        var title = string.Create(
            CultureInfo.InvariantCulture,
            $"Benchmark of the long-running service, {figures.Date.UtcDateTime:yyyy-MM-dd}"
        );
        var page = new ResultsText("service", title, figures.Date, figures.Page.Count);
        page.Section(
            "Targets",
            MarkdownTable.Of(["figure", "measured", "target", ""], Targets(figures).Select(target => target.Row))
        );
        page.Section("Machine and versions", ResultsText.Facts(figures.Machine, figures.LoadAtEnd, figures.Versions));
        page.Section($"A year of nightly runs for {figures.Clusters} clusters, back to back", Year(figures));
        page.Section("Many clusters that have been backed up for years", Fleet(figures.Fleet));
        page.Section(
            $"A backup of {figures.PageMiB} MiB while the page receives {BusyPage.PerSecond} requests per second from a client on the same CPUs",
            Page(figures)
        );
        return page.Write(figures, folder);
    }

    private static IEnumerable<Target> Targets(ServiceFigures figures)
    {
        if (figures.Year.Count > 0)
        {
            yield return new("peak memory over the year", figures.Year[^1].PeakMiB, 250, " MiB");
            yield return new(
                "memory growth from the third month to the last",
                YearOfNights.Growth(figures.Year),
                10,
                " %"
            );
        }

        if (figures.Fleet is { } fleet)
        {
            yield return new(
                $"peak memory with {fleet.Clusters} clusters and {fleet.Points} points",
                fleet.Stages[^1].PeakMiB,
                250,
                " MiB"
            );
        }

        if (figures.Page.Count > 0)
        {
            yield return new("backup slowdown under page load", BusyPage.Slower(figures.Page), 10, " %");
        }
    }

    private static string Year(ServiceFigures figures) =>
        figures.Year.Count == 0
            ? ""
            : MarkdownTable.Of(
                ["nights per cluster", "resident MiB", "peak MiB", "threads", "handles"],
                figures.Year.Select(sample =>
                    (string[])
                        [
                            $"{sample.Nights}",
                            $"{sample.ResidentMiB:0}",
                            $"{sample.PeakMiB:0}",
                            $"{sample.Threads}",
                            $"{sample.Handles}",
                        ]
                )
            )
                + "\nEach night is a backup, its verification and a prune. At the end of each month one cluster is proven, in turn. Any failure aborts the benchmark.\n";

    private static string Fleet(FleetRun? fleet) =>
        fleet is null
            ? ""
            : MarkdownTable.Of(
                ["one service", "wall s", "resident MiB", "peak MiB"],
                fleet.Stages.Select(stage =>
                    (string[])[stage.Done, $"{stage.Seconds:0}", $"{stage.ResidentMiB:0}", $"{stage.PeakMiB:0}"]
                )
            )
                + $"\n{fleet.Clusters} clusters with {fleet.Points} points. The first page was served {fleet.FirstPage:0.0} s after startup.\n"
                + Proofs(fleet.Clusters, fleet.Proofs);

    private static string Proofs(int clusters, FleetProofs proofs) =>
        $"\n- **Measured:** {proofs.Seconds.Count} of {clusters} clusters were proven, {proofs.AtOnce} at a time (the default). "
        + $"A proof took {proofs.Seconds.Average():0.0} s on average, {proofs.Seconds.Min():0.0} to {proofs.Seconds.Max():0.0} s.\n"
        + $"- **Extrapolated, not measured:** a night with a proof of all {clusters} takes {proofs.NightHours:0.0#} hours on this machine: "
        + "the backups as above, then the proofs.\n"
        + "- Each of these clusters holds a handful of keys. Larger ones take longer.\n";

    private static string Page(ServiceFigures figures) =>
        figures.Page.Count == 0
            ? ""
            : MarkdownTable.Of(
                ["round", "idle s", "under load s", "responses/s"],
                figures.Page.Select(load =>
                    (string[])[$"{load.Round}", $"{load.Quiet:0.00}", $"{load.Busy:0.00}", $"{load.PerSecond:0}"]
                )
            );
}
