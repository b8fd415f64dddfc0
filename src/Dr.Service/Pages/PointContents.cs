using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Dr.Infrastructure.WebMarkup;
using Dr.Manifests;

namespace Dr.Service.Pages;

/// <summary>Renders what a point holds, and how that changed since the previous point.</summary>
internal static partial class PointContents
{
    // The list of all points would otherwise unpack and parse every manifest on each request.
    private static readonly ConditionalWeakTable<RecoveryPoint, PointFigure[]> s_headlines = [];

    /// <summary>One line, for example <c>192 etcd keys (+12) · 11 objects</c>.</summary>
    /// <param name="previous">Null for the oldest point.</param>
    public static Html InBrief(RecoveryPoint point, RecoveryPoint? previous)
    {
        var before = previous is null ? [] : HeadlinesOf(previous);
        var parts = HeadlinesOf(point).Select(figure => Headline(figure, Find(before, figure))).ToList();
        return parts.Count == 0
            ? (Html)$"{string.Join(" · ", point.Sources)}"
            : $"{parts.Select((part, index) => (Html)$"<span>{part}{(index < parts.Count - 1 ? " ·" : "")}</span> ")}";
    }

    /// <summary>A table for each source.</summary>
    /// <inheritdoc cref="InBrief" path="/param"/>
    public static Html InFull(RecoveryPoint point, RecoveryPoint? previous)
    {
        var now = PointFigures.Of(point.Manifest).ToLookup(figure => figure.Source);
        var before = (previous is null ? [] : PointFigures.Of(previous.Manifest)).ToLookup(figure => figure.Source);
        var sources = now.Concat(before).Select(source => source.Key).Union(point.Missing);
        var basis = previous is null
            ? (Html)$"There is no earlier point to compare with."
            : $"""
                Changes are since <a class="whole" href="/clusters/{previous.Cluster}/points/{previous.Id}">{previous.Id}</a>.
                An equal count does not mean equal data.
                """;
        return $"""
            <p class="small">From the manifest. {basis}</p>
            <div class="contents">{sources.Select(name =>
                Source(name, [.. now[name]], [.. before[name]], previous is not null)
            )}</div>
            """;
    }

    private static Html Source(string name, PointFigure[] now, PointFigure[] before, bool hasPrevious)
    {
        if (now.Length == 0)
        {
            return $"""<div><h3>{name}</h3><p class="warning">Not in this point.</p></div>""";
        }

        var gone = before.Where(figure => figure.IsItem && Find(now, figure) is null);
        var hasItems = now.Concat(before).Any(figure => figure.IsItem);
        // Items come last, because there may be hundreds, and directly below their total.
        var rows = now.OrderBy(figure => (figure.IsItem, hasItems && figure.Headline is not null))
            .Select(figure => Row(figure, figure.Value, Change(figure, before)))
            .Concat(gone.Select(figure => Row(figure, "none", $"was {figure.Value}")));
        var note =
            hasPrevious && before.Length == 0 ? $"""<p class="small">Not in the previous point.</p>""" : Html.None;
        return $"""
            <div><h3>{name}</h3>{note}<table aria-label="Contents of {name}">
            <thead><tr><th scope="col">Item</th><th scope="col">This point</th><th scope="col">Change</th></tr></thead>
            <tbody>{rows}</tbody></table></div>
            """;
    }

    private static Html Row(PointFigure figure, string value, string change) =>
        $"""<tr class="{(figure.IsItem ? "item" : "")}"><th scope="row">{Breakable(figure.Name)}</th><td>{value}</td><td><b>{change}</b></td></tr>""";

    // Types and paths are too long for a phone, and read best if they break at a dot or a slash.
    private static IEnumerable<Html> Breakable(string name) =>
        Separator().Split(name).Select(part => (Html)$"{part}<wbr>");

    [GeneratedRegex("(?<=[^ ])(?=[./])")]
    private static partial Regex Separator();

    private static string Change(PointFigure figure, PointFigure[] before) =>
        Find(before, figure) is { } earlier ? figure.ChangeSince(earlier)
        : figure.IsItem && before.Length > 0 ? "new"
        : "";

    private static Html Headline(PointFigure figure, PointFigure? before)
    {
        var text = $"{figure.Value} {figure.Headline}{(figure.Number == 1 ? "" : "s")}";
        return before is not null && figure.ChangeSince(before) is { Length: > 0 } change
            ? (Html)$"{text} <b>({change})</b>"
            : $"{text}";
    }

    private static PointFigure? Find(PointFigure[] figures, PointFigure like) =>
        Array.Find(figures, figure => figure.Source == like.Source && figure.Name == like.Name);

    private static PointFigure[] HeadlinesOf(RecoveryPoint point) =>
        s_headlines.GetValue(
            point,
            key => [.. PointFigures.Of(key.Manifest).Where(figure => figure.Headline is not null)]
        );
}
