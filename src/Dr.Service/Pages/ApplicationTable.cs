using Dr.Application.Status;
using Dr.Infrastructure.WebMarkup;
using Dr.Infrastructure.Wording;
using Dr.Service.Status;

namespace Dr.Service.Pages;

/// <summary>One row for each application of a cluster, worst first.</summary>
internal static class ApplicationTable
{
    private const int Few = 15;
    private const int Named = 5;

    public static Html Of(ClusterStatus cluster, bool all)
    {
        var applications = cluster.Applications;
        if (applications.Count == 0)
        {
            return Html.None;
        }

        var rows = applications.Take(all ? applications.Count : Few).Select(application => Row(cluster, application));

        // Every application is one click away, and the browser's search finds its name.
        var others = applications
            .Skip(Few)
            .OrderBy(application => application.Name, StringComparer.Ordinal)
            .Select(application => (Html)$"<li>{Link(cluster, application)}</li>");
        var more =
            all || applications.Count <= Few
                ? Html.None
                : $"""<p><a href="/clusters/{cluster.Name}?all=true#applications">Rows for all {applications.Count}</a>, or the others by name:</p><ul class="names">{others}</ul>""";
        return $"""
            <section id="applications"><h2>Applications</h2><p class="small">{Tally(cluster)}</p>
            <div class="wide" tabindex="0" role="region" aria-label="Applications"><table class="applications">
            <thead><tr><th scope="col">Namespace</th><th scope="col">State</th><th scope="col" class="number">Size</th>
            <th scope="col">Loss now</th><th scope="col">Last proven</th><th scope="col" class="number">Restore time</th></tr></thead>
            <tbody>{rows}</tbody></table></div>{more}</section>
            """;
    }

    /// <summary>Their number, and the worst of those that have a problem.</summary>
    public static Html InBrief(ClusterStatus cluster)
    {
        var worst = cluster
            .Applications.Where(application => application.Problem is not null)
            .Take(Named)
            .Select(application => (Html)$" · {Link(cluster, application)}: {application.Problem}");
        var deleted =
            cluster.Deleted.Count == 0
                ? Html.None
                : $""" · <a href="/clusters/{cluster.Name}#deleted">{cluster.Deleted.Count} deleted</a>""";
        return cluster.Applications.Count + cluster.Deleted.Count == 0
            ? Html.None
            : $"""<p class="why"><a href="/clusters/{cluster.Name}#applications">{Tally(cluster)}</a>{worst}{deleted}</p>""";
    }

    public static Html Proven(ApplicationStatus application, DateTimeOffset now) =>
        application.ProvenAt is { } time ? PageLabels.When(time, now) : $"not yet";

    public static string RestoreTime(ApplicationStatus application) =>
        RestoreTimeText.Of(application)?.Figure ?? "not measured";

    private static string Tally(ClusterStatus cluster) =>
        ApplicationStatus.Tally(
            cluster.Applications.Count(application => cluster.HealthOf(application) == Health.Protected),
            cluster.Applications.Count
        );

    private static Html Link(ClusterStatus cluster, ApplicationStatus application) =>
        $"""<a href="/clusters/{cluster.Name}/applications/{application.Name}">{application.Name}</a>""";

    private static Html Row(ClusterStatus cluster, ApplicationStatus application)
    {
        var contents = application
            .Databases.Select(database => database.Engine)
            .Distinct()
            .Prepend(HumanText.Count(application.Claims.Count, "claim"));
        var interval = application.Interval is { } slower ? $"""<p class="small">{slower.ToString()}</p>""" : Html.None;
        return $"""
            <tr><th scope="row">{Link(cluster, application)}<p class="small">{string.Join(", ", contents)}</p></th>
            <td>{HealthMark.Of(cluster.HealthOf(application))}<p class="small">{application.Problem ?? ""}</p></td>
            <td class="number">{HumanText.Size(application.Bytes)}</td>
            <td>{application.DescribeLoss(cluster.At, HumanText.Rough)}{interval}</td>
            <td>{Proven(application, cluster.At)}</td><td class="number">{RestoreTime(application)}</td></tr>
            """;
    }
}
