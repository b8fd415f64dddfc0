using Dr.Catalogs;

namespace Dr.Service.Api;

/// <summary>A summary of a recovery point.</summary>
/// <param name="Held">Whether the point is held. Null in a cluster summary and while the store is unavailable.</param>
/// <param name="Gaps">The sources that are missing or incomplete; empty unless the point is partial.</param>
internal sealed record ApiPoint(
    RecoveryPointId Id,
    DateTimeOffset StartedAt,
    double Seconds,
    long StoredSize,
    long Size,
    string State,
    bool Degraded,
    bool? Held,
    IReadOnlyList<string> Gaps
)
{
    public static ApiPoint Of(CatalogEntry entry, bool? held = null) =>
        new(
            entry.Point.Id,
            entry.Point.StartedAt,
            (entry.Point.CompletedAt - entry.Point.StartedAt).TotalSeconds,
            entry.Point.StoredSize,
            entry.Point.Size,
            entry.State.Word(),
            entry.Point.IsDegraded,
            held,
            entry.Point.Gaps
        );
}
