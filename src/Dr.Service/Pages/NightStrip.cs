using System.Globalization;
using Dr.Infrastructure.WebMarkup;
using Dr.Protection;

namespace Dr.Service.Pages;

/// <summary>One bar per night. Its height shows how far that night's point was checked.</summary>
internal static class NightStrip
{
    // Divides the 30 bars of a row on a phone, and leaves room for a date between two ticks.
    private const int DateEvery = 10;

    private static readonly NightState[] s_legend =
    [
        NightState.Proven,
        NightState.Verified,
        NightState.Stored,
        NightState.Degraded,
        NightState.Failed,
        NightState.None,
    ];

    public static Html Of(IReadOnlyList<Night> nights) =>
        $"""
            <figure class="nights">
            <ol aria-label="The last {nights.Count} nights, oldest first">{nights.Select(Bar)}</ol>
            <figcaption><span>{Tally(nights)}</span><span>today</span></figcaption>
            </figure>
            """;

    /// <summary>Shown once per page.</summary>
    public static Html Legend() =>
        $"""
            <ul class="legend" aria-label="What the bars mean">{s_legend.Select(state =>
                (Html)$"""<li><i class="{state.Word()}"></i>{PageLabels.Of(state)}</li>"""
            )}</ul>
            """;

    private static Html Bar(Night night, int index)
    {
        var text = $"{Day(night)}: {PageLabels.Of(night.State)}{(night.Removed ? ", removed since" : "")}";
        // The text appears only once, because bars make up most of a page with many clusters. The style sheet exposes it to screen readers.
        var date = index % DateEvery == 0 ? $"""<span aria-hidden="true">{Day(night)}</span>""" : Html.None;
        return $"""<li class="{night.State.Word()}" title="{text}">{date}</li>""";
    }

    private static string Tally(IReadOnlyList<Night> nights)
    {
        var proven = nights.Count(night => night.State == NightState.Proven);
        var failed = nights.Count(night => night.State == NightState.Failed);
        return $"{proven} of {nights.Count} nights proven{(failed > 0 ? $", {failed} failed" : "")}";
    }

    private static string Day(Night night) => night.Date.ToString("d MMM", CultureInfo.InvariantCulture);
}
