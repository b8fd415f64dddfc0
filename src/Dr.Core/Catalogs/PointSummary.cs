using Dr.Findings;
using Dr.Manifests;
using Dr.Proofs;

namespace Dr.Catalogs;

/// <summary>What a list shows of a point. It may come from a cache, so it has no manifest and cannot be restored or pruned.</summary>
/// <param name="SourcesWithArtifacts">Those of <paramref name="Sources"/> that stored at least one artifact.</param>
public sealed record PointSummary(
    RecoveryPointId Id,
    DateTimeOffset StartedAt,
    DateTimeOffset CompletedAt,
    PointState State,
    bool IsDegraded,
    long StoredSize,
    long Size,
    IReadOnlyList<string> Sources,
    IReadOnlyList<string> SourcesWithArtifacts,
    IReadOnlyList<string> Gaps,
    IReadOnlyList<string> Missing,
    IReadOnlyList<Finding> MissingShared
)
{
    /// <inheritdoc cref="CatalogEntry.Archived"/>
    public ObjectKey? Archived { get; init; }

    /// <inheritdoc cref="Manifests.RecoveryPoint.IsInterim"/>
    public bool IsInterim { get; init; }

    /// <summary>It is suspect only because of the data of single applications.</summary>
    public bool IsDamagedInPart { get; init; }

    /// <summary>The items that it lacks because their first capture had not ended.</summary>
    public IReadOnlyList<string> Pending { get; init; } = [];

    internal static PointSummary Of(CatalogEntry entry)
    {
        var point = entry.Point;
        return new PointSummary(
            point.Id,
            point.StartedAt,
            point.CompletedAt,
            entry.State,
            point.IsDegraded,
            point.StoredSize,
            point.Size,
            point.Sources,
            [.. point.Sources.Intersect(point.Manifest.Artifacts.Select(artifact => artifact.Name.Source))],
            point.Gaps,
            point.Missing,
            [.. entry.Damage]
        )
        {
            Archived = entry.Archived,
            IsDamagedInPart = entry.State != entry.ControlPlane,
            IsInterim = point.IsInterim,
            Pending =
            [
                .. point
                    .Manifest.Findings.Where(finding => PointGaps.PendingSource(finding) is not null)
                    .Select(finding => finding.Subject),
            ],
        };
    }
}
