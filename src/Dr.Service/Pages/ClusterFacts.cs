using Dr.Application.Status;
using Dr.Infrastructure.WebMarkup;
using Dr.Infrastructure.Wording;
using Dr.Service.Status;

namespace Dr.Service.Pages;

/// <summary>A cluster's key figures, each with its objective.</summary>
internal static class ClusterFacts
{
    public static Html Of(ClusterStatus cluster) =>
        $"""
            <dl class="facts">
            <div><dt>Newest proven point</dt>{Proven(cluster)}</div>
            <div><dt>Restore time</dt>{Recovery(cluster)}</div>
            <div><dt>Newest point</dt>{Newest(cluster)}</div>
            {Next(cluster)}
            </dl>
            {Loss(cluster)}
            """;

    private static Html Loss(ClusterStatus cluster) =>
        cluster.Verdict?.Sources is not [_, ..] sources
            ? Html.None
            : $"""
                <p class="small">Loss now of {string.Join(
                    "; ",
                    sources.GroupBy(source => source.Describe(cluster.At)).Select(same =>
                        $"{string.Join(", ", same.Select(source => source.Source))}: {same.Key}"
                    )
                )}.
                {(
                    NotProtected(cluster) is [_, ..] names
                        ? $"Not protected: {string.Join(", ", names.Take(5))}{(names.Count > 5 ? " and more" : "")}."
                        : ""
                )}
                {string.Join(
                    ' ',
                    cluster.Copies.Select(copy =>
                        $"Copy {copy.Name}: {(copy.Failure is not null ? "failing" : copy.NewestPoint is null ? "no point yet" : copy.Lag > TimeSpan.Zero ? $"{HumanText.Duration(copy.Lag)} behind" : "up to date")}."
                    )
                )}</p>
                """;

    private static IReadOnlyList<string> NotProtected(ClusterStatus cluster) =>
        SourceLosses.WithoutCovered(
            SourceLosses.NotProtectedIn(cluster.Protection!),
            cluster.Verdict!.Sources,
            cluster.Applications
        );

    private static Html Proven(ClusterStatus cluster)
    {
        var wanted = cluster.Protection is { } seen
            ? $"objective: {HumanText.Rough(seen.Objective.RecoveryPoint)}"
            : "";
        return cluster.NewestProven is { } proven
            ? (Html)$"<dd>{PageLabels.When(proven.Point.StartedAt, cluster.At)}</dd><dd>{wanted}</dd>"
            : $"<dd>none</dd><dd>{wanted}</dd>";
    }

    private static Html Recovery(ClusterStatus cluster)
    {
        var wanted = cluster.Protection is { } seen ? $"objective: {HumanText.Rough(seen.Objective.RecoveryTime)}" : "";
        return cluster.RestoreTime is var (figure, basis)
            ? (Html)$"<dd>{figure}</dd><dd>{basis}; {wanted}</dd>"
            : $"<dd>not measured</dd><dd>{wanted}</dd>";
    }

    private static Html Newest(ClusterStatus cluster) =>
        cluster.Protection?.Newest is { } newest
            ? (Html)
                $"<dd>{PageLabels.When(newest.Point.StartedAt, cluster.At)}</dd><dd>{PageLabels.Of(newest.State)}</dd>"
            : $"<dd>none</dd><dd></dd>";

    private static Html Next(ClusterStatus cluster) =>
        cluster.Next is [var next, ..]
            ? $"<div><dt>Next</dt><dd>{PageLabels.Of(next.Kind)}</dd><dd>{PageLabels.When(next.DueAt, cluster.At)}</dd></div>"
            : Html.None;
}
