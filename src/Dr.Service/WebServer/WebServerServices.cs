using Dr.Application.Configuration;
using Dr.Service.Api;
using Dr.Service.Copying;
using Dr.Service.Following;
using Dr.Service.Http;
using Dr.Service.Logins;
using Dr.Service.Pages;
using Dr.Service.Status;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Dr.Service.WebServer;

/// <summary>Sets up the web interface, the API and their shared request guard.</summary>
internal static class WebServerServices
{
    // The largest inputs are a reason of 200 characters and an OpenID token in a header.
    private const long MaxBodyLength = 16 * 1024;

    // Under heavy load pages come from the cache, which leaves the CPU to the backup.
    private static readonly TimeSpan s_fresh = TimeSpan.FromSeconds(1);
    private const long LargestCache = 8 * 1024 * 1024;

    public static void AddPages(this WebApplicationBuilder builder, DrConfiguration configuration)
    {
        // A line per request would hide important ones. Dr logs refused and failed requests itself.
        builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning);
        // It always warns about unencrypted session keys. They are stored beside the other keys, readable only by their owner.
        builder.Logging.AddFilter("Microsoft.AspNetCore.DataProtection", LogLevel.Error);
        // It warns that each page with a form cannot be cached, which is intended.
        builder.Logging.AddFilter("Microsoft.AspNetCore.Antiforgery", LogLevel.Error);
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Limits.MaxRequestBodySize = MaxBodyLength;
        });
        if (configuration.Service.Tls is { } tls)
        {
            builder.AddTls(tls);
        }

        builder
            .Services.AddLogins(configuration)
            .AddApi()
            .AddOutputCache(cache => (cache.DefaultExpirationTimeSpan, cache.SizeLimit) = (s_fresh, LargestCache))
            .AddSingleton<FollowTracker>()
            .AddSingleton<CopyTracker>()
            .AddSingleton<StatusTracker>()
            .AddSingleton<OperatorActions>()
            .AddSingleton<PageFrame>()
            .AddSingleton<PageRoutes>()
            .AddSingleton<EvidenceRoutes>()
            .AddSingleton<ActionRoutes>()
            .AddSingleton<LoginRoutes>()
            .AddSingleton<RefusalLog>()
            .AddSingleton<RequestGuardMiddleware>();
    }

    /// <exception cref="Errors.KeyException">The login token cannot be used.</exception>
    public static void MapPages(this WebApplication host)
    {
        host.UseMiddleware<RequestGuardMiddleware>();
        host.UseAuthentication();
        host.UseAuthorization();
        host.UseOutputCache();
        // Resolved now, so that an error appears at startup and not on the first request.
        host.Services.GetRequiredService<ServiceToken>();
        host.MapAssets();
        host.MapHealth();
        var pages = host.MapGroup("").WithMetadata(new ExcludeFromDescriptionAttribute());
        host.Services.GetRequiredService<LoginRoutes>().Map(pages);
        var read = pages.MapGroup("").RequireAuthorization(LoginServices.Read).CacheForOneSecond();
        host.Services.GetRequiredService<PageRoutes>().Map(read);
        host.Services.GetRequiredService<EvidenceRoutes>().Map(read);
        var forms = pages.MapGroup("").RequireAuthorization(LoginServices.Act);
        host.Services.GetRequiredService<ActionRoutes>()
            .Map(forms.AddEndpointFilter<RouteGroupBuilder, AntiforgeryFilter>());
        host.Services.GetRequiredService<ApiRoutes>().Map(host);
    }
}
