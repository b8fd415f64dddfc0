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

    /// <inheritdoc cref="ISharedData.FindBasesAsync"/>
    public IReadOnlyList<PointReference> Bases { get; init; } = [];

    /// <summary>Until when the store refuses deletion. Queried only for ids that would otherwise be removed.</summary>
    public IReadOnlyDictionary<RecoveryPointId, DateTimeOffset> Locks { get; init; } =
        new Dictionary<RecoveryPointId, DateTimeOffset>();
}
