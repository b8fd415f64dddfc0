using Dr.Catalogs;
using Dr.Drills;
using Dr.Manifests;
using Dr.Proofs;
using Dr.Recovery;

namespace Dr.Protection;

/// <summary>
/// Predicts the restore time of the newest point: the time of the last proof or the last rehearsal, whichever is longer, plus the time
/// for the point's growth since then. Pure.
/// </summary>
/// <remarks>
/// Both times include reading the point from the store. A proof runs all members on one disk without a network, so a slower rehearsal
/// is more realistic. A sandbox drill also records a proof.
/// </remarks>
public static class RecoveryPrediction
{
    /// <param name="points">Newest first.</param>
    /// <param name="drills">Newest first.</param>
    /// <returns>Null if nothing was timed yet.</returns>
    public static TimeSpan? Of(IReadOnlyList<CatalogEntry> points, IReadOnlyList<DrillReport> drills)
    {
        double?[] seconds = points.Count == 0 ? [] : [OfProof(points), OfRehearsal(points, drills)];
        return seconds.Max() is { } longest ? TimeSpan.FromSeconds(longest) : null;
    }

    /// <summary>Whether any of them was timed on machines of its own. A proof is of the data only: it has no keys, services or load balancer.</summary>
    public static bool IsRehearsed(IReadOnlyList<DrillReport> drills) => drills.Any(IsTimedRehearsal);

    private static double? OfProof(IReadOnlyList<CatalogEntry> points) =>
        points
            .SelectMany(entry => entry.Proofs.Select(proof => (entry.Point, Proof: proof)))
            .Where(pair => pair.Proof is { Level: ProofLevel.Proven, Passed: true, Seconds: > 0 })
            .OrderByDescending(pair => pair.Proof.At)
            .Select(pair => Grown(pair.Proof.Seconds, pair.Point, points[0].Point))
            .FirstOrDefault();

    private static double? OfRehearsal(IReadOnlyList<CatalogEntry> points, IReadOnlyList<DrillReport> drills) =>
        drills
            .Where(IsTimedRehearsal)
            .Select(drill => Grown(drill.RestoreSeconds, Nearest(points, drill.CapturedAt), points[0].Point))
            .FirstOrDefault();

    private static bool IsTimedRehearsal(DrillReport drill) =>
        drill is { Place: DrillPlace.Rehearsal, Outcome: DrillOutcome.Passed, RestoreSeconds: > 0 };

    // The size of a pruned point is estimated from the point closest to it in time.
    private static RecoveryPoint Nearest(IReadOnlyList<CatalogEntry> points, DateTimeOffset time) =>
        points.MinBy(entry => (entry.Point.StartedAt - time).Duration())!.Point;

    // A point that has shrunk may grow again, so the prediction is never below the measurement.
    private static double? Grown(double? seconds, RecoveryPoint then, RecoveryPoint newest) =>
        seconds is { } took && newest.StoredSize > then.StoredSize
            ? Extrapolation.Seconds(took, then.StoredSize, newest.StoredSize, Extrapolation.SlowestByteRate)
            : seconds;
}
