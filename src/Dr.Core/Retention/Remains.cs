namespace Dr.Retention;

/// <summary>What lies in the store under an id that has no manifest: no point.</summary>
/// <param name="StoredSize">Bytes of its artifacts.</param>
/// <param name="WrittenAt">When the newest of them was written, by the store's clock; null where only proofs or holds are left.</param>
/// <param name="WasPoint">It had a manifest once, and no prune took that: the proof that a prune removes before it is there.</param>
public sealed record Remains(RecoveryPointId Id, long StoredSize, DateTimeOffset? WrittenAt, bool WasPoint);
