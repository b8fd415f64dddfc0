using Dr.Errors;

namespace Dr.Proofs;

/// <summary>Derives the result of a proof from its rows. Nothing else decides whether a point is proven. Pure.</summary>
/// <param name="Passed">See <see cref="TrialReport.Passed"/>.</param>
/// <param name="Code">Null for exit code 0.</param>
public sealed record ProofOutcome(bool? Passed, ErrorCode? Code, string Headline)
{
    /// <param name="isDamaged">Some data differs from what was captured.</param>
    /// <param name="changes">The result for the changes before the point. It does not affect the point's state.</param>
    public static ProofOutcome Of(IReadOnlyList<ProofRow> rows, bool isDamaged, ErrorCode? changes = null)
    {
        var obstacle = rows.FirstOrDefault(row =>
            row.State is SourceProofState.Failed or SourceProofState.Abnormal
            || row is { IsData: true, State: SourceProofState.Empty or SourceProofState.NotTried }
        );
        var onlyRead = rows.Where(row => row.State == SourceProofState.OnlyRead).Select(row => $"; {Describe(row)}");
        ProofOutcome outcome =
            isDamaged ? new(false, ErrorCode.Damaged, "DAMAGED: the restored data differs from the backup")
            : obstacle is not null ? new(null, ErrorCode.Degraded, $"NOT PROVEN: {Describe(obstacle)}")
            : !rows.Any(row => row is { IsData: true, State: SourceProofState.Compared })
                ? new(null, ErrorCode.Degraded, "NOT PROVEN: no data was restored")
            : new(true, null, $"PROVEN: the restored data matches the backup{string.Concat(onlyRead)}");
        return changes is null
            ? outcome
            : outcome with
            {
                Code = changes == ErrorCode.Damaged ? changes : outcome.Code ?? changes,
                Headline = $"{outcome.Headline}; the changes before the point are NOT proven",
            };
    }

    /// <summary>Data that was captured in an inconsistent state is a warning. The point stays proven, so that the rest can be restored from it.</summary>
    /// <param name="inconsistent">The names of that data.</param>
    public ProofOutcome With(IReadOnlyList<string> inconsistent) =>
        inconsistent.Count == 0
            ? this
            : this with
            {
                Code = Code ?? ErrorCode.Degraded,
                Headline = $"{Headline}; {string.Join(", ", inconsistent)} may NOT be usable",
            };

    private static string Describe(ProofRow row) =>
        row.State switch
        {
            SourceProofState.OnlyRead => $"{row.Source} only read",
            SourceProofState.Empty => $"{row.Source} empty",
            SourceProofState.NotTried => $"{row.Source} not tried",
            SourceProofState.Abnormal => $"{row.Source} captured in an abnormal state",
            _ => $"{row.Source} not shown to match the backup",
        };
}
