using Dr.Application.Configuration;
using Dr.Service.Watching;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Dr.Service.Api;

/// <summary>Probes for service managers and load balancers. They expose no cluster data, so they need no login.</summary>
internal static class HealthRoutes
{
    public static void MapHealth(this IEndpointRouteBuilder routes)
    {
        routes.MapGet("/healthz", () => "alive\n").ExcludeFromDescription();
        routes.MapGet("/readyz", Ready).ExcludeFromDescription();
    }

    // An unavailable store counts as ready, because the page that reports it must stay reachable.
    private static IResult Ready(DrConfiguration configuration, ProtectionTracker tracker) =>
        configuration.Clusters.All(cluster =>
            tracker.Find(cluster.Name) is not null || tracker.WhyUnknown(cluster.Name) is not null
        )
            ? Results.Text("ready\n")
            : Results.Text("the stores are being read\n", statusCode: StatusCodes.Status503ServiceUnavailable);
}
