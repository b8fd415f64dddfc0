using Dr.Findings;
using Dr.Stores;

namespace Dr.Catalogs;

/// <summary>The result of reading the documents of one point.</summary>
/// <param name="Entry">Null if the point cannot be read or was removed in the meantime.</param>
/// <param name="Finding">Why the point or one of its proofs cannot be read.</param>
/// <param name="Refusal">The store's error if it did not return the manifest.</param>
internal sealed record PointReading(CatalogEntry? Entry, Finding? Finding, StoreException? Refusal)
{
    public static bool IsEquivalent(PointReading first, PointReading second) =>
        first.Entry is { } before && second.Entry is { } now && before.HasSameDocuments(now);

    public static IEnumerable<StoreException> RefusalsOf(IEnumerable<PointReading> readings) =>
        readings.Select(reading => reading.Refusal ?? reading.Entry?.Refusal).OfType<StoreException>();
}
