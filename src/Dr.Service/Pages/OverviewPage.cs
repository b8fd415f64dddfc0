using Dr.Findings;
using Dr.Infrastructure.WebMarkup;
using Dr.Infrastructure.Wording;
using Dr.Service.Status;

namespace Dr.Service.Pages;

/// <summary>The start page, headed by the overall verdict.</summary>
internal static class OverviewPage
{
    /// <returns>The pieces of the page in order. Each cluster is rendered lazily.</returns>
    public static IEnumerable<Html> Of(IReadOnlyList<ClusterStatus> clusters, IReadOnlyList<Finding> troubles)
    {
        var verdict = Verdict.Of(clusters);
        Html top = $"""
            <section class="answer">
            <h1>Would we survive tonight?</h1>
            <p class="verdict">{verdict.Answer}</p>
            <p class="detail">{verdict.Detail}</p>{OnlyHereLine.Of(clusters)}
            </section>
            {FindingList.Of(troubles)}
            <div class="clusters">
            """;
        Html end = $"""
            </div>
            {NightStrip.Legend()}
            """;
        return clusters.Select(Cluster).Prepend(top).Append(end);
    }

    private static Html Cluster(ClusterStatus cluster) =>
        $"""
            <article class="cluster">
            <header><h2><a href="/clusters/{cluster.Name}">{cluster.Name}</a></h2>{HealthMark.Of(
                cluster.Health
            )}</header>
            {ClusterFacts.Of(cluster)}
            {NightStrip.Of(cluster.Nights)}
            {JobLines.Paused(cluster.Pause)}
            {Worst(cluster)}{ApplicationTable.InBrief(cluster)}
            {FailureLines.Current(cluster)}
            {JobLines.Running(cluster.Running, cluster.At)}
            </article>
            """;

    // Only the most severe problem. The cluster's page shows the others.
    private static Html Worst(ClusterStatus cluster) =>
        cluster.WhyUnknown is { } why ? $"""<p class="why">Its points cannot be read: {why}</p>"""
        : (cluster.Verdict?.Findings ?? []).Where(finding => finding.IsDegrading).ToList() is [var worst, ..] findings
            ? $"""<p class="why">{worst.Message}{More(cluster.Name, findings.Count - 1)}</p>"""
        : Html.None;

    private static Html More(ClusterName cluster, int count) =>
        count == 0 ? Html.None : $"""; <a href="/clusters/{cluster}">{HumanText.Count(count, "finding")} more</a>""";
}
