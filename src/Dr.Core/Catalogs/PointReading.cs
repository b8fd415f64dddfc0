using Dr.Findings;
using Dr.Stores;

namespace Dr.Catalogs;

/// <summary>The result of reading the documents of one point.</summary>
/// <param name="Entry">Null if the point cannot be read or was removed in the meantime.</param>
/// <param name="Finding">Why the point or one of its proofs cannot be read.</param>
/// <param name="Refusal">The store's error if it did not return the manifest.</param>
internal sealed record PointReading(CatalogEntry? Entry, Finding? Finding, StoreException? Refusal);
