using Dr.Catalogs;
using Dr.Proofs;

namespace Dr.Schedules;

/// <summary>What was done for a cluster since a time, read from its store alone. Pure.</summary>
/// <remarks>
/// Future-dated documents are ignored, so that a clock that was wrong once does not stop all jobs for years. A difference of less than
/// <see cref="ClockStep"/> is tolerated, so that setting the clock back does not repeat every job.
/// </remarks>
public static class CatalogHistory
{
    private static readonly TimeSpan ClockStep = TimeSpan.FromHours(1);

    // No third attempt, so that a store that corrupts every write is not filled up.
    private const int Attempts = 2;

    /// <summary>Whether every source is in an undamaged point that was started since then, or two such points are damaged.</summary>
    public static bool HasPointSince(this CatalogListing listing, DateTimeOffset since, DateTimeOffset now)
    {
        var made = MadeSince(listing, since, now).ToLookup(entry => entry.State == PointState.Suspect);
        return made[true].Count() >= Attempts || (made[false].Any() && listing.MissingSince(since, now).Count == 0);
    }

    /// <summary>The sources that failed, or were being restored, in every undamaged point that was started since then.</summary>
    public static IReadOnlyList<string> MissingSince(
        this CatalogListing listing,
        DateTimeOffset since,
        DateTimeOffset now
    )
    {
        var points = MadeSince(listing, since, now)
            .Where(entry => entry.State != PointState.Suspect)
            .Select(entry => entry.Point)
            .ToList();
        return
        [
            .. points
                .Take(1)
                .SelectMany(point => point.Unusable)
                .Where(source => !points.Exists(point => point.HasUsable(source))),
        ];
    }

    /// <summary>Whether the then newest point, or a later one, has been checked at that level since then, with any outcome.</summary>
    /// <remarks>A deeper check does not replace another: a verification also reads older points, and a proof does not.</remarks>
    public static bool HasProofSince(
        this CatalogListing listing,
        ProofLevel level,
        DateTimeOffset since,
        DateTimeOffset now
    )
    {
        var later = listing.Points.Count(entry => entry.Point.CompletedAt > since);
        return listing.Points.Take(later + 1).Any(entry => IsProvenSince(entry, level, since, now));
    }

    private static IEnumerable<CatalogEntry> MadeSince(
        CatalogListing listing,
        DateTimeOffset since,
        DateTimeOffset now
    ) => listing.Points.Where(entry => IsWithin(entry.Point.StartedAt, since, now));

    // A proof is never older than its point, regardless of their timestamps.
    private static bool IsProvenSince(CatalogEntry entry, ProofLevel level, DateTimeOffset since, DateTimeOffset now) =>
        entry
            .Proofs.Where(proof => proof.Level == level)
            .Any(proof => IsWithin(entry.Point.CompletedAt, since, now) || IsWithin(proof.At, since, now));

    // If the newest point is future-dated, its checks are due since that date, which is later than now.
    private static bool IsWithin(DateTimeOffset time, DateTimeOffset since, DateTimeOffset now) =>
        time >= since && time <= (since > now ? since : now) + ClockStep;
}
