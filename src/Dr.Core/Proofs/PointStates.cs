using Dr.Findings;

namespace Dr.Proofs;

/// <summary>The rule by which proofs become a state. Pure.</summary>
public static class PointStates
{
    /// <remarks>
    /// A failure counts until the same check is repeated and passes: opening a point does not clear a failed restore, and a restore
    /// reads only what it restores.
    /// </remarks>
    /// <param name="proofs">Valid proofs of one point in any order.</param>
    public static PointState Of(IEnumerable<Proof> proofs)
    {
        var byTime = proofs.OrderByDescending(proof => proof.At).ToList();
        var stored = Newest(byTime, ProofLevel.Stored);
        var opened = Newest(byTime, ProofLevel.Opened);
        var proven = Newest(byTime, ProofLevel.Proven);
        return new[] { stored, opened, proven }.Contains(false) ? PointState.Suspect
            : proven == true ? PointState.Proven
            : opened == true ? PointState.Verified
            : PointState.Stored;
    }

    /// <summary>The damage that checks have found in the data of single applications, by the same rule.</summary>
    public static IEnumerable<Finding> OpenDamage(IReadOnlyList<Proof> proofs) =>
        from proof in proofs
        from finding in proof.Findings
        where finding is { IsDamage: true, IsOfWholeApplication: true }
        where
            !proofs.Any(later =>
                later.At > proof.At && Covers(later.Level, proof.Level) && later.HasPassed(finding.Application!)
            )
        select finding;

    /// <summary>Whether a check at one level repeats the check at another.</summary>
    internal static bool Covers(ProofLevel check, ProofLevel level) =>
        check == level || (check, level) is (ProofLevel.Opened, ProofLevel.Stored);

    /// <summary>How the last check that covers this level ended; null if there was none.</summary>
    private static bool? Newest(List<Proof> byTime, ProofLevel level) =>
        byTime.Find(proof => Covers(proof.Level, level))?.Passed;
}
