using System.Globalization;
using Dr.Infrastructure.WebMarkup;
using Dr.Infrastructure.Wording;
using Dr.Segments;

namespace Dr.Service.Pages;

/// <summary>A bar chart of how much a source has changed over its covered windows. The sizes of segments show that without an identity.</summary>
internal static class ChangeChart
{
    private const int Bars = 60;
    private const double Height = 60;

    public static Html Of(IReadOnlyList<CoveredWindow> windows)
    {
        var segments = windows
            .SelectMany(window => window.Stored.Where(segment => segment.Time >= window.From))
            .ToList();
        if (segments.Count < 2)
        {
            return Html.None;
        }

        var from = segments.Min(segment => segment.Time);
        var until = segments.Max(segment => segment.Time);
        var width = (until - from + TimeSpan.FromSeconds(1)) / Bars;
        var bytes = new long[Bars];
        // The smallest segment is little more than a header, which all have.
        var header = segments.Min(segment => segment.Size);
        segments.ForEach(segment => bytes[(int)((segment.Time - from) / width)] += segment.Size - header);
        var peak =
            $"most: {HumanText.Size(bytes.Max())} in {HumanText.Duration(width)}, from {HumanText.Time(from + (Array.IndexOf(bytes, bytes.Max()) * width))}";
        var outline = string.Join(' ', bytes.Select((size, index) => Bar(index, size / Math.Max(1.0, bytes.Max()))));
        return $"""
            <figure class="trend"><figcaption>Stored changes <b>{HumanText.Size(bytes.Sum())}</b></figcaption>
            <svg viewBox="0 0 300 60" preserveAspectRatio="none" role="img" aria-label="Changes from {HumanText.Time(
                from
            )} to {HumanText.Time(until)}; {peak}">
            <polygon points="0,60 {outline} 300,60"/><polyline points="{outline}"/></svg>
            <p class="small">{peak}</p></figure>
            """;
    }

    // Leaves two units above the maximum, or half of the stroke would be clipped.
    private static string Bar(int index, double share) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{5 * index},{Height - (share * (Height - 2)):0.#} {5 * (index + 1)},{Height - (share * (Height - 2)):0.#}"
        );
}
