using Dr.Application.Status;
using Dr.Catalogs;
using Dr.Findings;
using Dr.Infrastructure.WebMarkup;
using Dr.Infrastructure.Wording;
using Dr.Manifests;
using Dr.Service.Pruning;
using Dr.Service.Status;
using Dr.Sources.Kubernetes.Selection;

namespace Dr.Service.Pages;

/// <summary>The page of one cluster: its findings, its points, and details from its newest point.</summary>
internal static class ClusterPage
{
    // Two weeks of nightly points. A link shows the rest.
    private const int Few = 14;

    /// <param name="options">See <see cref="ApplicationCommands.OptionsFor"/>.</param>
    public static Html Of(ClusterStatus cluster, IReadOnlyList<KeptPoint> kept, bool all, Html actions, string options)
    {
        var points = cluster.Points;
        var findings = ClusterVerdict.WithoutSummary(cluster.Protection?.Findings ?? []);
        var warned = cluster
            .Applications.SelectMany(application => application.Databases)
            .Where(database => database.NotChecked is not null)
            .Select(database => database.Name)
            .ToHashSet();
        var causes = new ShownCauses(findings.Select(finding => finding.Message));
        return $"""
            <header class="head"><h1>{cluster.Name}</h1>{HealthMark.Of(cluster.Health)}</header>
            {(cluster.WhyUnknown is { } why ? $"""<p class="why">Its points cannot be read: {why}</p>""" : Html.None)}
            {JobLines.Paused(cluster.Pause)}
            {ClusterFacts.Of(cluster)}{OnlyHereLine.Of([cluster])}
            {NightStrip.Of(cluster.Nights)}{NightStrip.Legend()}
            {FindingList.Of(findings)}
            {ApplicationTable.Of(cluster, all)}{DeletedList.Of(cluster, options)}
            {KeptTable.Of(cluster.Protection?.Kept ?? [], cluster.Deleted)}
            {FollowLines.Of(cluster.Followed, cluster.At, causes)}
            {CopyLines.Of(cluster.Copies)}
            {JobLines.Running(cluster.Running, cluster.At)}
            {actions}
            {FailureLines.Section(cluster, all, causes)}
            <section><h2>Recovery points</h2>
            <div class="trends">{Sizes(points)}{Durations(points)}</div>
            {Points(points, all ? points.Count : Few, kept, cluster.At)}
            {(
                all || points.Count <= Few
                    ? Html.None
                    : $"""<p><a href="/clusters/{cluster.Name}?all=true">All {points.Count} points</a></p>"""
            )}
            </section>
            {(cluster.Protection?.Newest is { } newest ? Captured(newest) : Html.None)}
            {NotTried([.. cluster.NotTried.Where(finding => !warned.Contains(finding.Subject))])}
            <section><h2>Drills</h2>{DrillLines.Of(cluster.Drills, cluster.At)}</section>
            <section><h2>Next</h2>{JobLines.Next(cluster.Next, cluster.At)}</section>
            """;
    }

    private static Html Points(
        IReadOnlyList<CatalogEntry> points,
        int shown,
        IReadOnlyList<KeptPoint> kept,
        DateTimeOffset now
    ) =>
        points.Count == 0
            ? (Html)$"<p>No recovery points yet.</p>"
            : $"""
                <div class="wide" tabindex="0" role="region" aria-label="Recovery points"><table>
                <thead><tr><th scope="col">Point</th><th scope="col">Captured</th><th scope="col">State</th>
                <th scope="col" class="number">Size</th><th scope="col" class="number">Took</th><th scope="col">Remarks</th></tr></thead>
                <tbody>{points.Take(shown).Select(
                    (entry, index) => Row(entry, points.ElementAtOrDefault(index + 1), kept, now)
                )}</tbody></table></div>
                """;

    private static Html Row(
        CatalogEntry entry,
        CatalogEntry? previous,
        IReadOnlyList<KeptPoint> kept,
        DateTimeOffset now
    )
    {
        var point = entry.Point;
        var held = kept.Any(hold => hold.Point == point.Id);
        return $"""
            <tr><th scope="row"><a href="/clusters/{point.Cluster}/points/{point.Id}">{point.Id}</a>
            <p class="small holds">{PointContents.InBrief(point, previous?.Point)}</p></th>
            <td>{PageLabels.When(
                point.StartedAt,
                now
            )}</td><td class="state {entry.State.Word()}">{PageLabels.Of(entry.State)}</td>
            <td class="number">{HumanText.Size((long)SizeOf(entry))}</td><td class="number">{HumanText.Rough(
                TimeSpan.FromSeconds(SecondsOf(entry))
            )}</td>
            <td>{string.Join(
                ", ",
                new[] { point.DescribeGaps() ?? (point.IsDegraded ? "degraded" : ""), held ? "held" : "" }.Where(word => word.Length > 0)
            )}</td></tr>
            """;
    }

    private static Html Captured(CatalogEntry newest) =>
        $"""
            {EtcdMemberTable.Of(newest.Point.Manifest)}
            <section><h2>Left out</h2>{LeftOut(newest)}</section>
            """;

    private static Html LeftOut(CatalogEntry newest) =>
        newest.Point.Manifest.LeftOut.Count == 0
            ? (Html)$"<p>Nothing was left out of the newest point.</p>"
            : $"""
                <p>What the newest point does not contain, and why:</p>
                <dl class="pairs">{LeftOutTally.Shorten(newest.Point.Manifest.LeftOut).Select(left =>
                    (Html)$"<div><dt>{left.What}</dt><dd>{left.Why}</dd></div>"
                )}</dl>
                """;

    private static Html NotTried(IReadOnlyList<Finding> findings) =>
        findings.Count == 0
            ? Html.None
            : $"""
                <section><h2>Not tried</h2>
                <p>What the last proof did not restore or compare, and why:</p>
                {FindingList.Of(findings)}</section>
                """;

    private static Html Sizes(IReadOnlyList<CatalogEntry> points) =>
        TrendLine.Of("Size", [.. points.Reverse().Select(SizeOf)], size => HumanText.Size((long)size));

    private static Html Durations(IReadOnlyList<CatalogEntry> points) =>
        TrendLine.Of(
            "Duration",
            [.. points.Reverse().Select(SecondsOf)],
            seconds => HumanText.Rough(TimeSpan.FromSeconds(seconds))
        );

    private static double SizeOf(CatalogEntry entry) => entry.Point.Size;

    private static double SecondsOf(CatalogEntry entry) =>
        (entry.Point.CompletedAt - entry.Point.StartedAt).TotalSeconds;
}
