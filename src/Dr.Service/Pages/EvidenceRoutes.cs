using System.Globalization;
using Dr.Drills;
using Dr.Service.Http;
using Dr.Service.Status;
using Dr.Service.Watching;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Dr.Service.Pages;

/// <summary>Serves the signed evidence of a drill. A request selects a known drill and never supplies a store key.</summary>
internal sealed class EvidenceRoutes(StatusTracker status, ClusterCatalogs catalogs, TimeProvider clock)
{
    // Short, because a user is waiting.
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(20);
    private readonly StoreProbeWithTimeout _probe = new(s_timeout, clock);

    public static string AddressOf(DrillReport drill) =>
        string.Create(CultureInfo.InvariantCulture, $"/clusters/{drill.Cluster}/drills/{drill.At.UtcDateTime:O}");

    public void Map(IEndpointRouteBuilder routes) => routes.MapGet("/clusters/{cluster}/drills/{at}", ShowAsync);

    private async Task<IResult> ShowAsync(HttpContext context, ClusterName cluster, DateTimeOffset at)
    {
        if (status.Find(cluster)?.Drills.FirstOrDefault(drill => drill.At == at) is not { } held)
        {
            return Results.NotFound();
        }

        // Not cancellable, because other requests may wait for this response after the first client disconnects.
        var page = await _probe.RunAsync(
            () => catalogs.ReadPageAsync(held, CancellationToken.None),
            CancellationToken.None
        );
        SecurityHeaders.Seclude(context.Response.Headers);
        return Results.Bytes(page, "text/html; charset=utf-8");
    }
}
