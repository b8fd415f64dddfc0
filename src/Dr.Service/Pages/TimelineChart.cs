using Dr.Application.Status;
using Dr.Infrastructure.WebMarkup;
using Dr.Infrastructure.Wording;
using Dr.Modules.Sources;

namespace Dr.Service.Pages;

/// <summary>The recent states of an application on one axis: a mark for each backup, and a bar for each time in which any moment restores.</summary>
internal sealed class TimelineChart(DateTimeOffset since, DateTimeOffset now)
{
    private const int Width = 1000;
    private const int MarkWidth = 4;

    private static readonly TimeSpan s_longest = TimeSpan.FromDays(7);

    public static Html Of(RestorableMoments timeline, DateTimeOffset now)
    {
        var oldest = timeline.Backups.Select(backup => backup.Time).Append(now.AddMinutes(-1)).Min();
        return timeline.Backups.Count == 0
            ? Html.None
            : new TimelineChart(now - oldest > s_longest ? now - s_longest : oldest, now).Render(timeline);
    }

    private static Html Lane(string name, string text, IEnumerable<Html> shapes) =>
        $"""
            <p>{name} <span class="small">{text}</span></p>
            <svg viewBox="0 0 1000 10" preserveAspectRatio="none" aria-hidden="true">{shapes}</svg>
            """;

    private Html Render(RestorableMoments timeline)
    {
        var backups = timeline.Backups.Select(backup =>
            Bar(
                backup.Time,
                backup.Time,
                backup.Problem is null || backup.HasOnlyFiles ? "good" : "critical",
                ApplicationCommands.OptionOf(backup)
            )
        );
        var logs =
            from windows in timeline.Windows.GroupBy(window => window.Source)
            let earlier = windows.Count() > 1 ? $", and {HumanText.Count(windows.Count() - 1, "earlier period")}" : ""
            select Lane(
                windows.Key,
                $"any moment from {windows.Last()}{earlier}",
                windows.Select(window => Bar(window.From, window.Until, "good", $"{window}"))
            );
        return $"""
            <figure class="timeline">{Lane("all claims", "at each backup", backups)}{logs}
            <figcaption><span>{PageLabels.Exactly(since)} UTC</span><span>now</span></figcaption></figure>
            """;
    }

    private Html Bar(DateTimeOffset start, DateTimeOffset end, string style, string title)
    {
        var left = PositionOf(start);
        var width = Math.Max(MarkWidth, PositionOf(end) - left);
        return end < since
            ? Html.None
            : $"""<rect class="{style}" x="{left}" width="{width}" height="10"><title>{title}</title></rect>""";
    }

    private int PositionOf(DateTimeOffset time) =>
        (int)(Math.Clamp((time - since) / (now - since), 0, 1) * (Width - MarkWidth));
}
