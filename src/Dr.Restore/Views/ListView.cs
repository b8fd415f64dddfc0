using Dr.Application.Status;
using Dr.Catalogs;
using Dr.Findings;
using Dr.Infrastructure.KeyMaterial;
using Dr.Proofs;
using Dr.Segments;

namespace Dr.Restore.Views;

/// <summary>What <c>list</c> prints.</summary>
internal sealed record ListView(
    ClusterName Cluster,
    string Store,
    IReadOnlyList<ListedPoint> Points,
    IReadOnlyList<RecoveryPointId> Unfinished,
    IReadOnlyList<Finding> Findings
)
{
    /// <summary>The times in which any moment can be restored.</summary>
    public IReadOnlyList<CoveredWindow> Covered { get; init; } = [];

    /// <summary>How far each copy is behind this store.</summary>
    public IReadOnlyList<ListedCopy> Copies { get; init; } = [];

    public static ListView Of(ClusterName cluster, string store, SummaryListing listing, KnownHolds holds) =>
        new(
            cluster,
            store,
            [.. listing.Points.Select(point => ListedPoint.Of(point, holds))],
            listing.Unfinished,
            [
                .. listing.Findings,
                .. listing.Points.SelectMany(point => point.MissingShared).Distinct(),
                .. ArchivedObjects.Findings(listing.Points.Select(point => (point.Id, point.Archived))),
                .. holds.Findings,
            ]
        );
}

internal sealed record ListedPoint(
    RecoveryPointId Id,
    DateTimeOffset Time,
    PointState State,
    bool Degraded,
    long StoredSize,
    long Size,
    IReadOnlyList<string> Sources,
    bool Held,
    IReadOnlyList<string> Gaps,
    IReadOnlyList<string> Missing,
    bool Archived,
    bool Interim,
    IReadOnlyList<string> Pending
)
{
    public static ListedPoint Of(PointSummary point, KnownHolds holds) =>
        new(
            point.Id,
            // Not the id's time, which is meaningless after a point dated in the future.
            point.StartedAt,
            point.State,
            point.IsDegraded,
            point.StoredSize,
            point.Size,
            [.. point.Sources.Where(source => source != KeyFacts.SourceName || HoldsKeys(point))],
            holds.ByPoint.Contains(point.Id),
            point.Gaps,
            point.Missing,
            point.Archived is not null,
            point.IsInterim,
            point.Pending
        );

    // All keys may be in escrow, or their hosts may have been down. The list must show this to a user who needs the keys.
    private static bool HoldsKeys(PointSummary point) => point.SourcesWithArtifacts.Contains(KeyFacts.SourceName);
}
