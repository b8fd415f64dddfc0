using Dr.Service.Logins;
using Dr.Service.Status;
using Dr.Service.Work;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Dr.Service.Pages;

/// <summary>Handles the forms. Each redirects to the page that shows its effect.</summary>
internal sealed class ActionRoutes(OperatorActions orders)
{
    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapPost("/clusters/{cluster}/work", RunNowAsync);
        routes.MapPost("/clusters/{cluster}/pause", PauseAsync);
        routes.MapPost("/clusters/{cluster}/resume", ResumeAsync);
        routes.MapPost("/clusters/{cluster}/points/{point}/hold", HoldAsync);
        routes.MapPost("/clusters/{cluster}/points/{point}/release", ReleaseAsync);
    }

    private async Task<IResult> RunNowAsync(HttpContext context, ClusterName cluster)
    {
        if (!Enum.TryParse<JobKind>(await FieldAsync(context, "kind"), out var kind))
        {
            return Results.BadRequest();
        }

        orders.RunNow(cluster, kind, context.User.NameOf());
        return To(cluster);
    }

    private async Task<IResult> PauseAsync(HttpContext context, ClusterName cluster)
    {
        await orders.PauseAsync(cluster, context.User.NameOf(), context.RequestAborted);
        return To(cluster);
    }

    private async Task<IResult> ResumeAsync(HttpContext context, ClusterName cluster)
    {
        await orders.ResumeAsync(cluster, context.User.NameOf(), context.RequestAborted);
        return To(cluster);
    }

    private async Task<IResult> HoldAsync(HttpContext context, ClusterName cluster, RecoveryPointId point)
    {
        var because = await FieldAsync(context, "because");
        await orders.HoldAsync(cluster, point, because, context.User.NameOf(), context.RequestAborted);
        return To(cluster, point);
    }

    private async Task<IResult> ReleaseAsync(HttpContext context, ClusterName cluster, RecoveryPointId point)
    {
        var because = await FieldAsync(context, "because");
        await orders.ReleaseAsync(cluster, point, because, context.User.NameOf(), context.RequestAborted);
        return To(cluster, point);
    }

    private static async Task<string> FieldAsync(HttpContext context, string name) =>
        (await context.Request.ReadFormAsync(context.RequestAborted))[name].ToString();

    private static IResult To(ClusterName cluster) => Results.LocalRedirect($"/clusters/{cluster}");

    private static IResult To(ClusterName cluster, RecoveryPointId point) =>
        Results.LocalRedirect($"/clusters/{cluster}/points/{point}");
}
