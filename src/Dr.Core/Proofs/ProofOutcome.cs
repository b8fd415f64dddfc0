using Dr.Errors;

namespace Dr.Proofs;

/// <summary>Derives the result of a proof from its rows. Nothing else decides whether a point is proven. Pure.</summary>
/// <param name="Passed">See <see cref="TrialReport.Passed"/>.</param>
/// <param name="Code">Null for exit code 0.</param>
public sealed record ProofOutcome(bool? Passed, ErrorCode? Code, string Headline)
{
    private const int MaxNamed = 5;
    private const string Proven = "PROVEN: the restored data matches the backup";

    /// <param name="isDamaged">Some data differs from what was captured.</param>
    /// <param name="changes">The result for the changes before the point. It does not affect the point's state.</param>
    /// <param name="hasWarnings">There are warnings about the point. They do not affect its state either.</param>
    public static ProofOutcome Of(
        IReadOnlyList<ProofRow> rows,
        bool isDamaged,
        ErrorCode? changes = null,
        bool hasWarnings = false
    )
    {
        var obstacle = rows.FirstOrDefault(row =>
            row
                is { PartOf: null, State: SourceProofState.Failed or SourceProofState.Abnormal }
                    or { IsData: true, State: SourceProofState.Empty or SourceProofState.NotTried }
        );
        var unusable = Clauses(rows.Where(row => row.IsUnusableItem()));
        var read = rows.Where(row => row.State == SourceProofState.OnlyRead).ToLookup(row => row.Database is not null);
        var onlyRead =
            Clauses(read[false])
            + read[true].Count() switch
            {
                0 => "",
                1 => "; 1 database only read",
                var count => $"; {count} databases only read",
            };
        ProofOutcome outcome =
            isDamaged ? new(false, ErrorCode.Damaged, "DAMAGED: the restored data differs from the backup")
            : obstacle is not null ? new(null, ErrorCode.Degraded, $"NOT PROVEN: {Describe(obstacle)}{unusable}")
            : !rows.Any(row => row is { IsData: true, State: SourceProofState.Compared })
                ? new(null, ErrorCode.Degraded, "NOT PROVEN: no data was restored")
            // The point stays proven, so that the rest can be restored from it.
            : unusable.Length > 0 ? new(true, ErrorCode.Degraded, $"PROVEN ONLY IN PART: {unusable[2..]}{onlyRead}")
            : hasWarnings ? new(true, ErrorCode.Degraded, $"{Proven}{onlyRead}; see the warnings")
            : new(true, null, $"{Proven}{onlyRead}");
        return changes is null
            ? outcome
            : outcome with
            {
                Code = changes == ErrorCode.Damaged ? changes : outcome.Code ?? changes,
                Headline = $"{outcome.Headline}; the changes before the point are NOT proven",
            };
    }

    private static string Clauses(IEnumerable<ProofRow> rows) =>
        string.Concat(rows.Take(MaxNamed).Select(row => $"; {Describe(row)}"))
        + (rows.Count() - MaxNamed is > 0 and var more ? $", and {more} more" : "");

    private static string Describe(ProofRow row) =>
        row.State switch
        {
            SourceProofState.Failed when row.PartOf is not null => $"{row.Source} is DAMAGED",
            SourceProofState.Abnormal when ClaimName.Of(row.Source).IsAll => $"{row.Source} is NOT proven",
            SourceProofState.Abnormal when row.PartOf is not null => $"{row.Source} may NOT be usable",
            SourceProofState.OnlyRead => $"{row.Source} only read",
            SourceProofState.Empty => $"{row.Source} empty",
            SourceProofState.NotTried => $"{row.Source} not tried",
            SourceProofState.Abnormal => $"{row.Source} captured in an abnormal state",
            _ => $"{row.Source} not shown to match the backup",
        };
}
