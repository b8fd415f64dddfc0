using Dr.Errors;
using Dr.Service.Http;
using Dr.Service.Logins;
using Dr.Service.Pruning;
using Dr.Service.Status;
using Dr.Service.Work;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Dr.Service.Api;

/// <summary>The JSON API, with the same data and actions as the web interface.</summary>
internal sealed class ApiRoutes(
    StatusTracker status,
    JobTracker work,
    HoldOperations keeping,
    OperatorActions orders,
    IJobSchedule schedule
)
{
    private const string Version = $"{RouteConventions.ApiRoot}/v1";
    private const string Cluster = "/clusters/{cluster}";
    private const string Point = $"{Cluster}/points/{{point}}";

    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapOpenApi($"{Version}/openapi.json").RequireAuthorization(LoginServices.Read).CacheForOneSecond();
        var read = routes.MapGroup(Version).RequireAuthorization(LoginServices.Read).CacheForOneSecond();
        read.MapGet("/clusters", () => status.All().Select(ApiCluster.Of)).WithSummary("Every cluster, worst first");
        read.MapGet(Cluster, (ClusterName cluster) => ApiCluster.Of(Find(cluster))).WithSummary("One cluster");
        read.MapGet($"{Cluster}/points", PointsAsync).WithSummary("Its recovery points, newest first");
        read.MapGet($"{Cluster}/applications", (ClusterName cluster) => Find(cluster).Applications)
            .WithSummary("Its applications with data, worst first, as of the last read of the store");
        read.MapGet(Point, PointAsync).WithSummary("The details of a point");
        read.MapGet($"{Cluster}/drills", (ClusterName cluster) => Find(cluster).Drills)
            .WithSummary("The evidence of its last drills, newest first");
        read.MapGet("/work", Work).WithSummary("Running, finished and scheduled jobs");

        var act = routes.MapGroup(Version).RequireAuthorization(LoginServices.Act);
        act.MapPost($"{Cluster}/work", RunNow).WithSummary("Run a job now");
        act.MapGet($"{Cluster}/pause", orders.FindPauseAsync)
            .WithSummary("Who paused the cluster and when; null if it is not paused")
            .AddOpenApiOperationTransformer(ApiDescription.MayBeNullAsync);
        act.MapPost($"{Cluster}/pause", PauseAsync).WithSummary("Pause scheduled jobs");
        act.MapPost($"{Cluster}/resume", ResumeAsync).WithSummary("Resume scheduled jobs");
        act.MapPost($"{Point}/hold", HoldAsync).WithSummary("Keep a point regardless of retention");
        act.MapPost($"{Point}/release", ReleaseAsync).WithSummary("Release all holds on a point");
    }

    private async Task<IEnumerable<ApiPoint>> PointsAsync(ClusterName cluster)
    {
        var points = Find(cluster).Points;
        var held = (await keeping.ReadAsync(cluster))?.Select(hold => hold.Point).ToHashSet();
        return points.Select(entry => ApiPoint.Of(entry, held?.Contains(entry.Point.Id)));
    }

    private async Task<ApiPointDetails> PointAsync(ClusterName cluster, RecoveryPointId point)
    {
        var entry = Find(cluster).Find(point);
        var kept = await keeping.ReadAsync(cluster);
        return entry is null
            ? throw new DrException(ErrorCode.NoSuchPoint, $"cluster {cluster} has no recovery point {point}", "")
            : ApiPointDetails.Of(entry, kept?.FirstOrDefault(hold => hold.Point == point));
    }

    private ApiWork Work() =>
        new(
            [.. work.Running.Select(ApiRunning.Of)],
            [.. work.Ended.Select(ApiEnded.Of)],
            [.. status.Next.Select(ApiDue.Of)],
            status.Troubles,
            schedule.Kinds
        );

    private Accepted RunNow(HttpContext context, ClusterName cluster, RunOrder order)
    {
        orders.RunNow(cluster, order.Kind, context.User.NameOf());
        return TypedResults.Accepted(default(string));
    }

    private async Task<NoContent> PauseAsync(
        HttpContext context,
        ClusterName cluster,
        CancellationToken cancellationToken
    )
    {
        await orders.PauseAsync(cluster, context.User.NameOf(), cancellationToken);
        return TypedResults.NoContent();
    }

    private async Task<NoContent> ResumeAsync(
        HttpContext context,
        ClusterName cluster,
        CancellationToken cancellationToken
    )
    {
        await orders.ResumeAsync(cluster, context.User.NameOf(), cancellationToken);
        return TypedResults.NoContent();
    }

    private async Task<NoContent> HoldAsync(
        HttpContext context,
        ClusterName cluster,
        RecoveryPointId point,
        HoldOrder order,
        CancellationToken cancellationToken
    )
    {
        await orders.HoldAsync(cluster, point, order.Because, context.User.NameOf(), cancellationToken);
        return TypedResults.NoContent();
    }

    private async Task<NoContent> ReleaseAsync(
        HttpContext context,
        ClusterName cluster,
        RecoveryPointId point,
        HoldOrder order,
        CancellationToken cancellationToken
    )
    {
        await orders.ReleaseAsync(cluster, point, order.Because, context.User.NameOf(), cancellationToken);
        return TypedResults.NoContent();
    }

    private ClusterStatus Find(ClusterName cluster) =>
        status.Find(cluster) ?? throw new DrException(ErrorCode.NoSuchPoint, $"dr.yaml has no cluster '{cluster}'", "");
}
