using Dr.Catalogs;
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

    /// <inheritdoc cref="RecoveryPoint.IsInterim"/>
    public bool IsInterim { get; init; }

    /// <summary>The data of an application is damaged. The plan shows that, and the rules ignore it.</summary>
    public bool IsDamagedInPart { get; init; }

    /// <summary>The facts of its control plane.</summary>
    public static PointFacts Of(CatalogEntry entry)
    {
        var point = entry.Point;
        // An earlier release chose among its points by their worst part, and an upgrade must keep what it chose.
        var isJudgedWhole = point.Lives is null;
        var gaps = isJudgedWhole ? point.Gaps : point.ControlPlaneGaps;
        return new(
            point.Id,
            point.StartedAt,
            entry.ControlPlane,
            point.StoredSize - entry.LostSize,
            isJudgedWhole ? point.IsDegraded || !entry.IsComplete : point.IsControlPlaneDegraded,
            entry.LostSize,
            entry.KeysOpenedAt is not null,
            entry.SecondOpenedAt is not null
        )
        {
            Sources = point.Sources,
            Missing = point.Missing,
            Incomplete = [.. gaps.Except(point.Missing).Union(point.Shrunk.Select(state => state.Source))],
            Shrunk = point.Shrunk,
            Keeps = point.Keeps,
            IsInterim = point.IsInterim,
            IsDamagedInPart = entry.Damage.Any(),
        };
    }
}
