using Dr.Infrastructure.WebMarkup;
using Dr.Service.Status;
using Dr.Service.Watching;

namespace Dr.Service.Pages;

/// <summary>Renders failed backups, each with its cause and a link to its log.</summary>
internal static class FailureLines
{
    // More would push the points off the screen. A link shows the rest.
    private const int Few = 3;

    /// <summary>The last failure, unless a backup has succeeded since.</summary>
    public static Html Current(ClusterStatus cluster) =>
        cluster.CurrentFailure is { } failure
            ? $"""
                <p class="why"><b class="critical">The last backup failed</b> {PageLabels.When(
                    failure.EndedAt,
                    cluster.At
                )}:
                {failure.Cause} · {Link(cluster, failure)}</p>
                """
            : Html.None;

    public static Html Section(ClusterStatus cluster, bool all, ShownCauses causes) =>
        cluster.Failures.Count == 0
            ? Html.None
            : $"""
                <section><h2>Failed backups</h2>
                <ul class="findings">{cluster.Failures.Take(all ? int.MaxValue : Few).Select(failure =>
                    Item(cluster, failure, causes)).ToList()}</ul>
                {(all ? Html.None : More(cluster))}</section>
                """;

    private static Html More(ClusterStatus cluster) =>
        cluster.Failures.Count <= Few
            ? Html.None
            : $"""<p><a href="/clusters/{cluster.Name}?all=true">All {cluster.Failures.Count} failed backups</a></p>""";

    private static Html Item(ClusterStatus cluster, FailedBackup failure, ShownCauses causes)
    {
        var isCurrent = failure == cluster.CurrentFailure;
        var attempts = failure.Attempts > 1 ? $" · {failure.Attempts} attempts" : "";
        return $"""
            <li class="{(isCurrent ? "critical" : "")}"><p><b>{PageLabels.Exactly(
                failure.StartedAt
            )} UTC:</b> {causes.Once(failure.Cause)}</p>
            {(isCurrent ? NextStep.Of(failure.Hint) : Html.None)}
            <p class="small">{PageLabels.When(failure.EndedAt, cluster.At)}{attempts} · {Link(
                cluster,
                failure
            )}</p></li>
            """;
    }

    private static Html Link(ClusterStatus cluster, FailedBackup failure) =>
        $"""<a href="/clusters/{cluster.Name}/failures/{failure.Number}">view log</a>""";
}
