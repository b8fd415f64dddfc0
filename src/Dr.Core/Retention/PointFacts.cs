using Dr.Manifests;
using Dr.Proofs;

namespace Dr.Retention;

/// <summary>What retention has to know of a point.</summary>
/// <param name="Id">Determines which point is newer.</param>
/// <param name="StartedAt">Determines the point's day. The id cannot: after a clock ran ahead once, all ids are within seconds.</param>
/// <param name="State">The point with the best state represents its day.</param>
/// <param name="IsDegraded">It may lack something, such as its keys. Of two points in the same state, the other is preferred.</param>
/// <param name="LostSize">Bytes that its manifest lists and the store lacks.</param>
/// <param name="HasOpenedKeys">Its separately sealed key material was opened.</param>
/// <param name="HasSecondOpener">Two identities have opened it.</param>
public sealed record PointFacts(
    RecoveryPointId Id,
    DateTimeOffset StartedAt,
    PointState State,
    long StoredSize = 0,
    bool IsDegraded = false,
    long LostSize = 0,
    bool HasOpenedKeys = false,
    bool HasSecondOpener = false
)
{
    /// <inheritdoc cref="RecoveryPoint.Sources"/>
    public IReadOnlyList<string> Sources { get; init; } = [];

    /// <inheritdoc cref="RecoveryPoint.Missing"/>
    public IReadOnlyList<string> Missing { get; init; } = [];

    /// <summary>The sources that it holds only in part, or that were in an abnormal state.</summary>
    public IReadOnlyList<string> Incomplete { get; init; } = [];

    /// <inheritdoc cref="RecoveryPoint.Shrunk"/>
    public IReadOnlyList<LastGoodState> Shrunk { get; init; } = [];

    /// <inheritdoc cref="RecoveryPoint.Keeps"/>
    public IReadOnlyList<PointReference> Keeps { get; init; } = [];

    /// <inheritdoc cref="Catalogs.CatalogEntry.DatabaseProofs"/>
    public IReadOnlyList<Proof> DatabaseProofs { get; init; } = [];

    /// <inheritdoc cref="RecoveryPoint.IsInterim"/>
    public bool IsInterim { get; init; }

    public bool LacksSharedData { get; init; }

    /// <inheritdoc cref="Catalogs.CatalogEntry.MayBeIntact"/>
    public bool MayBeIntact { get; init; }
}
