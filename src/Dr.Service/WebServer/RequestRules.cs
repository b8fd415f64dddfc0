using System.Net;
using Dr.Service.Http;
using Dr.Service.Logins;
using Microsoft.AspNetCore.Http;

namespace Dr.Service.WebServer;

/// <summary>The checks that run before authentication. Pure.</summary>
internal static class RequestRules
{
    /// <param name="needsLogin">Whether reading needs a login.</param>
    /// <param name="mustWait">Whether its address sent too many wrong tokens.</param>
    public static Refusal? Evaluate(HttpRequest request, bool needsLogin, bool mustWait)
    {
        if (!needsLogin && !IsThisMachine(request.Host.Host))
        {
            // DNS rebinding: another site can resolve its own name to 127.0.0.1 and read responses through the visitor's browser.
            return new Refusal(
                StatusCodes.Status421MisdirectedRequest,
                $"this service accepts requests only for localhost, not for '{request.Host.Host}'",
                "set `service.login.required: true` in dr.yaml to reach it by other names"
            );
        }

        if (IsChange(request) && IsOfAnotherSite(request))
        {
            return new Refusal(StatusCodes.Status403Forbidden, "the request came from another site");
        }

        return
            mustWait
            && (
                Bearer.Of(request) is not null
                || (IsChange(request) && request.Path.StartsWithSegments(RouteConventions.LoginPath))
            )
            ? new Refusal(StatusCodes.Status429TooManyRequests, "too many wrong tokens", "wait five minutes")
            : null;
    }

    private static bool IsThisMachine(string host) =>
        host.Equals("localhost", StringComparison.OrdinalIgnoreCase)
        || (IPAddress.TryParse(host.Trim('[', ']'), out var address) && IPAddress.IsLoopback(address));

    private static bool IsChange(HttpRequest request) =>
        !HttpMethods.IsGet(request.Method)
        && !HttpMethods.IsHead(request.Method)
        && !HttpMethods.IsOptions(request.Method);

    // Browsers set these headers, and scripts cannot change them. Other clients omit them and have no user session to misuse.
    private static bool IsOfAnotherSite(HttpRequest request) =>
        request.Headers["Sec-Fetch-Site"].ToString() is { Length: > 0 } site
            ? site is not ("same-origin" or "none")
            : request.Headers.Origin.ToString() is { Length: > 0 } origin
                && !(Uri.TryCreate(origin, UriKind.Absolute, out var from) && IsSame(from, request.Host));

    // The scheme is not compared, because a proxy may terminate TLS.
    private static bool IsSame(Uri origin, HostString host) =>
        origin.Authority.Equals(host.Value, StringComparison.OrdinalIgnoreCase);
}
