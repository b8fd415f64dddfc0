using Dr.Drills;
using Dr.Infrastructure.WebMarkup;
using Dr.Infrastructure.Wording;

namespace Dr.Application.Drills;

/// <summary>How long the restore took in this drill and in those before, as inline SVG. Pure.</summary>
internal static class HistoryChart
{
    private const int Width = 960;
    private const int Height = 230;
    private const int Left = 64;
    private const int Top = 22;
    private const int Foot = 26;
    private const int Floor = Height - Foot;

    /// <param name="drills">Oldest first; the last one is this one.</param>
    public static Html Draw(IReadOnlyList<DrillReport> drills)
    {
        var wanted = drills[^1].WantedSeconds;
        var longest = Math.Max(0.1, drills.Max(Seconds));
        // If a restore takes seconds and an hour is allowed, drawing the limit would flatten all bars.
        var showsWanted = wanted <= 3 * longest;
        var top = 1.05 * (showsWanted ? Math.Max(longest, wanted) : longest);
        var slot = (double)(Width - Left) / Math.Max(6, drills.Count);
        var grid = Ticks.Upto(top).Select(tick => GridLine(tick, Y(tick, top)));
        var bars = drills.Select((drill, i) => Draw(drill, Left + (i * slot), slot, top, i == drills.Count - 1));
        var limit = showsWanted ? Line("wanted", Y(wanted, top)) : Html.None;
        return $"""<svg viewBox="0 0 {Width} {Height}" role="img" aria-label="Restore time of the last drills">{grid}{bars}{limit}</svg>""";
    }

    private static Html GridLine(double tick, double y) =>
        $"""{Line("grid", y)}<text class="soft" x="0" y="{y + 4:0.#}">{Ticks.Text(tick)}</text>""";

    private static Html Line(string style, double y) =>
        $"""<line class="{style}" x1="{Left}" x2="{Width}" y1="{y:0.#}" y2="{y:0.#}"/>""";

    private static Html Draw(DrillReport drill, double x, double slot, double top, bool isThis)
    {
        var width = Math.Min(56, slot * 0.6);
        var middle = x + (slot / 2);
        var y = Math.Min(Y(Seconds(drill), top), Floor - 2);
        var style =
            drill.Outcome == DrillOutcome.Failed ? "broken"
            : isThis ? "bar"
            : "past";
        var text = drill.RestoreSeconds is { } took ? HumanText.Duration(TimeSpan.FromSeconds(took)) : "failed";
        var left = middle - (width / 2);
        var height = Floor - y;
        return $"""
            <rect class="{style}" rx="3" x="{left:0.#}" y="{y:0.#}" width="{width:0.#}" height="{height:0.#}"/>
            <text x="{middle:0.#}" y="{y - 6:0.#}" text-anchor="middle">{text}</text>
            <text class="soft" x="{middle:0.#}" y="{Height - 8}" text-anchor="middle">{drill.At:yyyy-MM-dd}</text>
            """;
    }

    private static double Seconds(DrillReport drill) => drill.RestoreSeconds ?? 0;

    private static double Y(double seconds, double top) => Floor - (seconds / top * (Floor - Top));
}
