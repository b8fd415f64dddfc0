using Dr.Findings;
using Dr.Manifests;

namespace Dr.Proofs;

/// <summary>A proof that is changed, has no valid signature, or of which only the signature is left.</summary>
/// <param name="Key">Its name gives the level and the time.</param>
/// <param name="IsMissing">Only the signature is there: the proof was deleted, or its writer was killed.</param>
/// <param name="MayHaveFailed">Its outcome is unknown or was a failure. It then counts as a failed check.</param>
public sealed record DamagedProof(
    ObjectKey Key,
    ProofLevel Level,
    DateTimeOffset At,
    bool IsMissing,
    bool MayHaveFailed
)
{
    /// <summary>Whether it counts as a failure that no later check has replaced.</summary>
    public bool IsOpen(IEnumerable<Proof> valid) =>
        MayHaveFailed && !valid.Any(proof => proof.At > At && PointStates.Covers(proof.Level, Level));

    public Finding ToFinding(RecoveryPoint point, IEnumerable<Proof> valid)
    {
        var what = $"the proof {Key} " + (IsMissing ? "is missing" : "is damaged, or no trusted key signed it");
        var again =
            Level == ProofLevel.Proven
                ? $"dr-service prove {point.Cluster} {point.Id}"
                : $"dr-restore verify {point.Id} --cluster {point.Cluster} --depth opened --record";
        return IsOpen(valid)
            ? new Finding(
                Severity.Warning,
                Codes.Point.ProofDamaged,
                $"{point.Id}",
                $"{what}; it counts as a failed check",
                $"repeat the check: `{again}`"
            )
            : new Finding(
                IsMissing ? Severity.Notice : Severity.Warning,
                Codes.Point.ProofDamaged,
                $"{point.Id}",
                $"{what}; the state of the point does not depend on it",
                "check signing.trusted in dr.yaml and the health of the store, then delete the proof and its signature"
            );
    }
}
