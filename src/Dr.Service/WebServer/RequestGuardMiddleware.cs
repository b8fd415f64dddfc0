using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Service.Api;
using Dr.Service.Http;
using Dr.Service.Logging;
using Dr.Service.Logins;
using Dr.Service.Pages;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Dr.Service.WebServer;

/// <summary>Wraps every request: logs refusals and turns failures into readable errors.</summary>
internal sealed class RequestGuardMiddleware(
    DrConfiguration configuration,
    FailedLogins failed,
    PageFrame frame,
    RefusalLog refusals,
    ILogger<RequestGuardMiddleware> log
) : IMiddleware
{
    public async Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        SecurityHeaders.Add(
            context.Response.Headers,
            context.GetEndpoint()?.Metadata.GetMetadata<ThirdPartyPageMarker>() is not null
        );
        var needsLogin = configuration.Service.Login.Required;
        var mustWait = failed.MustWait(context.Connection.RemoteIpAddress);
        var refusal =
            RequestRules.Evaluate(context.Request, needsLogin, mustWait)
            ?? await TryAsync(context, next)
            ?? Silent(context);
        if (refusal is null)
        {
            return;
        }

        refusals.Add(context.Request.Method, PathOf(context), context.Connection.RemoteIpAddress, refusal);
        if (!context.Response.HasStarted)
        {
            await ReportAsync(context, refusal);
        }
    }

    private async Task<Refusal?> TryAsync(HttpContext context, RequestDelegate next)
    {
        try
        {
            await next(context);
            return null;
        }
        catch (OperationCanceledException) when (context.RequestAborted.IsCancellationRequested)
        {
            return null;
        }
        catch (BadHttpRequestException exception)
        {
            return new Refusal(exception.StatusCode, exception.Message);
        }
        catch (DrException exception)
        {
            var status = exception.Code switch
            {
                ErrorCode.Usage => StatusCodes.Status400BadRequest,
                ErrorCode.NoSuchPoint => StatusCodes.Status404NotFound,
                ErrorCode.LeaseHeld => StatusCodes.Status409Conflict,
                _ => StatusCodes.Status502BadGateway,
            };
            return new Refusal(status, exception.Message, exception.Hint);
        }
        catch (Exception exception)
        {
            log.RequestFailed(exception, context.Request.Method, PathOf(context));
            return new Refusal(
                StatusCodes.Status500InternalServerError,
                "dr-service failed to answer",
                "this is a bug in Dr; please report it with the service log"
            );
        }
    }

    // The framework rejects unknown routes, invalid names and unsupported methods without a response body.
    private static Refusal? Silent(HttpContext context) =>
        context.Response is { StatusCode: >= 400, HasStarted: false, ContentType: null } response
            ? response.StatusCode switch
            {
                StatusCodes.Status401Unauthorized => new Refusal(
                    response.StatusCode,
                    "login required",
                    "send `Authorization: Bearer TOKEN`"
                ),
                StatusCodes.Status404NotFound => new Refusal(response.StatusCode, "not found"),
                _ => new Refusal(response.StatusCode, "invalid request"),
            }
            : null;

    // Encoded and truncated to prevent log injection. The query is omitted, because it may contain anything.
    private static string PathOf(HttpContext context)
    {
        const int Enough = 200;
        var path = context.Request.Path.ToUriComponent();
        return path.Length <= Enough ? path : path[..Enough] + "…";
    }

    private Task ReportAsync(HttpContext context, Refusal refusal)
    {
        var isForPrograms = context.Request.Path.StartsWithSegments(RouteConventions.ApiRoot);
        var answer = isForPrograms
            ? Results.Json(new ApiError(refusal.Reason, refusal.Hint), statusCode: refusal.Status)
            : frame.Show(context, "Error", MessagePage.Of("Error", refusal.Reason, refusal.Hint), refusal.Status);
        return answer.ExecuteAsync(context);
    }
}
