namespace Dr.Catalogs;

/// <summary>The summary of a point whose manifest and proofs were verified.</summary>
/// <param name="Fingerprint">Of the point's objects as the store listed them. The summary is valid while this is unchanged.</param>
public sealed record CachedSummary(string Fingerprint, PointSummary Summary);
