using Dr.Catalogs;
using Dr.Findings;
using Dr.Manifests;

namespace Dr.Retention;

/// <summary>All input of a prune. It is never partial.</summary>
/// <param name="Points">Those that exist and can be judged, newest first.</param>
/// <param name="Remains">Ids without a manifest.</param>
/// <param name="Unreadable">The catalog's findings on points with an untrusted or unreadable manifest, or an unreadable proof.</param>
/// <param name="Holds">Those in force.</param>
public sealed record RetentionFacts(
    IReadOnlyList<PointFacts> Points,
    IReadOnlyList<Remains> Remains,
    IReadOnlyList<Finding> Unreadable,
    ILookup<RecoveryPointId, Hold> Holds
)
{
    /// <summary>What happens to each chain of segments.</summary>
    public IReadOnlyList<ChainDecision> Chains { get; init; } = [];

    /// <summary>The points that applications need.</summary>
    public IReadOnlyList<PointReference> Needed { get; init; } = [];

    /// <summary>The replaced clusters whose last state is kept.</summary>
    public IReadOnlyList<ClusterLife> Replaced { get; init; } = [];

    /// <summary>Until when the store refuses deletion. Queried only for ids that would otherwise be removed.</summary>
    public IReadOnlyDictionary<RecoveryPointId, DateTimeOffset> Locks { get; init; } =
        new Dictionary<RecoveryPointId, DateTimeOffset>();

    /// <summary>A missing proof may mark its point as damaged or proven. Like all points with findings, that point is kept and not counted.</summary>
    public static IReadOnlyList<PointFacts> PointsIn(CatalogListing listing) =>
        [.. listing.Points.Where(entry => entry is { Refusal: null, OpenDamage: null }).Select(PointFacts.Of)];
}
