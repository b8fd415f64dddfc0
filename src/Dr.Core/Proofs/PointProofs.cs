using Dr.Stores;

namespace Dr.Proofs;

/// <summary>What was read of one point's proofs.</summary>
/// <param name="Valid">Signed by a trusted key, for this manifest.</param>
/// <param name="Refusal">The store's error if it refused to return one of them.</param>
public sealed record PointProofs(
    IReadOnlyList<Proof> Valid,
    IReadOnlyList<DamagedProof> Damaged,
    StoreException? Refusal
)
{
    public PointState State => Damaged.Any(proof => proof.IsOpen(Valid)) ? PointState.Suspect : PointStates.Of(Valid);
}
