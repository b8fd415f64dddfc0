using Dr.Infrastructure.WebMarkup;
using Dr.Infrastructure.Wording;
using Dr.Segments;
using Dr.Service.Following;

namespace Dr.Service.Pages;

/// <summary>The moments to which a cluster can be restored, and how far behind its changes are stored.</summary>
internal static class FollowLines
{
    public static Html Of(IReadOnlyList<FollowStatus> sources, DateTimeOffset now, ShownCauses causes) =>
        sources.Count == 0
            ? Html.None
            : $"""
                <section><h2>Continuous protection</h2>
                <dl class="pairs">{sources.Select(source => Line(source, now, causes)).ToList()}</dl>
                <p>To see what changed, and when: <code>dr-restore history --cluster {sources[
                    0
                ].Cluster}</code></p></section>
                """;

    private static Html Line(StreamEnd end, DateTimeOffset now)
    {
        var state = end.IsStopped ? "Its server is stopped." : $"Lag: {HumanText.Duration(now - end.Until)}.";
        var current = end.CoveredFrom is null
            ? "No current moment is covered."
            : $"Any moment up to {HumanText.Time(end.Until)}. {state}";
        return $"<div><dt>{end.Subject}</dt><dd>{current}{(end.Problem is { } why ? $" Not followed now: {why}." : "")}</dd></div>";
    }

    private static Html Line(FollowStatus source, DateTimeOffset now, ShownCauses causes)
    {
        if (source.Newest?.Index is { } index)
        {
            return $"{index.Streams.Select(end => Line(end, now)).ToList()}";
        }

        var current = source.CoveredFrom is { } from
            ? $"Any moment from {HumanText.Time(from)} to {HumanText.Time(source.Since)}. Lag: {HumanText.Duration(source.Lag(now))}."
            : "No current moment is covered.";
        var ended = source.Windows.Where(window => window.Gap is not null).Reverse();
        return $"""
            <div><dt>{source.Source}</dt><dd>{current}{(source.Problem is { } why ? $" Not followed now: {causes.Once(why)}." : "")}
            {ended.Select(window =>
                (Html)
                    $"<br>Earlier: {HumanText.Time(window.From)} to {HumanText.Time(window.Until)}, when {window.Gap}."
            )}{ChangeChart.Of(source.Windows)}</dd></div>
            """;
    }
}
