using Dr.Drills;
using Dr.Infrastructure.WebMarkup;
using Dr.Infrastructure.Wording;

namespace Dr.Application.Drills;

/// <summary>Draws when each step of a drill ran and for how long, as inline SVG. Pure.</summary>
internal static class StepChart
{
    private const int Width = 960;
    private const int Names = 230;
    private const int Figures = 80;
    private const int Row = 24;
    private const int Bar = 13;
    private const int Head = 24;

    public static Html Draw(IReadOnlyList<DrillStep> steps)
    {
        var end = Math.Max(0.1, steps.Select(step => step.Started + step.Seconds).DefaultIfEmpty().Max());
        var height = Head + (steps.Count * Row) + 4;
        var grid = Ticks.Upto(end).Select(tick => GridLine(tick, Names + X(tick, end), height));
        var rows = steps.Select((step, i) => Draw(step, Head + (i * Row), end));
        return $"""<svg viewBox="0 0 {Width} {height}" role="img" aria-label="Time of each step">{grid}{rows}</svg>""";
    }

    private static Html GridLine(double tick, double x, int height) =>
        $"""
            <line class="grid" x1="{x:0.#}" x2="{x:0.#}" y1="{Head - 6}" y2="{height}"/>
            <text class="soft" x="{x:0.#}" y="12" text-anchor="middle">{Ticks.Text(tick)}</text>
            """;

    private static Html Draw(DrillStep step, int y, double end)
    {
        var x = Names + X(step.Started, end);
        var width = Math.Max(2, X(step.Seconds, end));
        var took = HumanText.Duration(TimeSpan.FromSeconds(step.Seconds));
        var top = y + ((Row - Bar) / 2);
        var middle = y + (Row / 2) + 4;
        var style = step.Passed ? "bar" : "broken";
        return $"""
            <g><title>{step.Title}: {step.Result}</title><text x="0" y="{middle}">{step.Step}</text>
            <rect class="{style}" rx="2" x="{x:0.#}" y="{top}" width="{width:0.#}" height="{Bar}"/>
            <text class="soft" x="{x + width + 6:0.#}" y="{middle}">{took}</text></g>
            """;
    }

    private static double X(double seconds, double end) => seconds / end * (Width - Names - Figures);
}
