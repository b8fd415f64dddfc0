using Dr.Application.Configuration;
using Dr.Application.Status;
using Dr.Errors;
using Dr.Infrastructure.WebMarkup;
using Dr.Modules.Sources;
using Dr.Service.Logins;
using Dr.Service.Pages.Runbooks;
using Dr.Service.Pruning;
using Dr.Service.Status;
using Dr.Service.Watching;
using Dr.Service.Work;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Dr.Service.Pages;

/// <summary>The read-only pages.</summary>
internal sealed class PageRoutes(
    DrConfiguration configuration,
    StatusTracker status,
    JobTracker work,
    HoldOperations keeping,
    ApplicationTimelines timelines,
    PageFrame frame,
    TimeProvider clock,
    IJobSchedule schedule
)
{
    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/", Overview);
        routes.MapGet("/clusters/{cluster}", ClusterAsync);
        routes.MapGet("/clusters/{cluster}/applications/{name}", ApplicationAsync);
        routes.MapGet("/clusters/{cluster}/points/{point}", PointAsync);
        routes.MapGet("/clusters/{cluster}/failures/{number}", Failure);
        routes.MapGet("/work", Work);
        routes.MapGet("/runbooks/{name}", Runbook);
        routes.MapGet(RunbookPages.Findings, Findings);
        routes.MapGet(RunbookPages.Findings + "/{code}", Finding);
    }

    private IResult Overview(HttpContext context) =>
        frame.Show(context, "Overview", OverviewPage.Of(status.All(), status.Troubles));

    private async Task<IResult> ClusterAsync(HttpContext context, ClusterName cluster, bool all = false)
    {
        if (status.Find(cluster) is not { } seen)
        {
            return Results.NotFound();
        }

        var kept = await keeping.ReadAsync(cluster) ?? [];
        var actions = await ActionsAsync(context, cluster);
        return frame.Show(
            context,
            cluster.ToString(),
            ClusterPage.Of(seen, kept, all, actions, ApplicationCommands.OptionsFor(configuration, cluster))
        );
    }

    private async Task<IResult> ApplicationAsync(
        HttpContext context,
        ClusterName cluster,
        string name,
        bool all = false
    )
    {
        if (status.Find(cluster) is not { } seen || seen.FindApplication(name) is not { } application)
        {
            return Results.NotFound();
        }

        var timeline = new RestorableMoments([], [], []);
        try
        {
            timeline = await timelines.ReadAsync(seen.Protection!, name).WaitAsync(context.RequestAborted);
        }
        catch (DrException exception)
        {
            seen = seen with { WhyUnknown = exception.Message };
        }

        // The last poll may be minutes older than the list of backups.
        if (application.Deleted is null && timeline.Newest is { } newest)
        {
            application = seen.StatusWith(newest);
        }

        var report = new ApplicationReport(seen.At, cluster, application, timeline).WithCommands(configuration);
        var page = ApplicationPage.Of(report, seen.HealthOf(application), seen.WhyUnknown, all);
        return frame.Show(context, name, page);
    }

    private async Task<IResult> PointAsync(HttpContext context, ClusterName cluster, RecoveryPointId point)
    {
        if (status.Find(cluster) is not { } seen || seen.Find(point) is not { } entry)
        {
            return Results.NotFound();
        }

        var kept = await keeping.ReadAsync(cluster);
        var held = kept?.FirstOrDefault(hold => hold.Point == point);
        var actions = context.User.IsKnown()
            ? ActionForms.OfPoint(cluster, point, held is not null, frame.Token(context))
            : Html.None;
        return frame.Show(context, point.ToString(), PointPage.Of(seen, entry, held, actions));
    }

    private IResult Failure(HttpContext context, ClusterName cluster, int number) =>
        status.Find(cluster) is { } seen
        && seen.Failures.FirstOrDefault(failure => failure.Number == number) is { } failure
            ? frame.Show(context, "Failed backup", FailurePage.Of(seen, failure))
            : Results.NotFound();

    private IResult Work(HttpContext context) =>
        frame.Show(context, "Work", JobPage.Of(work, status, clock.GetUtcNow()));

    private IResult Runbook(HttpContext context, string name) =>
        RunbookPages.Find(name) is { } page ? frame.Show(context, "Runbooks", page) : Results.NotFound();

    private IResult Findings(HttpContext context) => frame.Show(context, "Finding codes", FindingPages.Index);

    private IResult Finding(HttpContext context, string code) =>
        FindingPages.Find(code) is { } page ? frame.Show(context, code, page) : Results.NotFound();

    private async Task<Html> ActionsAsync(HttpContext context, ClusterName cluster)
    {
        if (!context.User.IsKnown())
        {
            return Html.None;
        }

        try
        {
            var pause = await schedule.FindPauseAsync(cluster, context.RequestAborted);
            return ActionForms.OfCluster(cluster, schedule.Kinds, pause, frame.Token(context));
        }
        catch (DrException)
        {
            // Points and findings must stay visible while the schedule database is unavailable. No action would work then anyway.
            return Html.None;
        }
    }
}
