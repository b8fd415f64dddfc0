using System.Text.Json.Serialization;
using Dr.Errors;
using Dr.Findings;
using Dr.Manifests;
using Dr.Recovery;

namespace Dr.Proofs;

/// <summary>The result of a test restore of a point.</summary>
public sealed record TrialReport
{
    /// <summary>True if the point was tested and matches the capture, false if it differs, null if that is unknown. Applications have rows of their own.</summary>
    public required bool? Passed { get; init; }

    /// <summary>One for each source, and one for each of its databases. Empty if the restore stopped because it found damage.</summary>
    [JsonIgnore]
    public IReadOnlyList<ProofRow> Rows { get; init; } = [];

    /// <summary>Whether <see cref="Rows"/> has all databases of the point.</summary>
    [JsonIgnore]
    public bool HasDatabaseRows { get; init; }

    /// <summary>Null if the restore stopped because it found damage.</summary>
    public RestoreReport? Restore { get; init; }

    /// <summary>The parts that were restored or queried, with their results.</summary>
    public IReadOnlyList<CoveredPart> Covered { get; init; } = [];

    /// <summary>The parts that were not tested, and why.</summary>
    public IReadOnlyList<LeftOut> NotCovered { get; init; } = [];

    /// <summary>By part: the server that it was restored onto.</summary>
    public IReadOnlyDictionary<string, string> Servers { get; init; } = new Dictionary<string, string>();

    /// <summary>Null unless a sandbox has measured the files of applications.</summary>
    [JsonIgnore]
    public RestoreTimes? Times { get; init; }

    /// <summary>By part: how much was restored.</summary>
    public IReadOnlyDictionary<string, long> Sizes { get; init; } = new Dictionary<string, long>();

    public IReadOnlyList<Finding> Findings { get; init; } = [];

    /// <summary>Those of the findings that are about the point, and not about the machines that it was restored onto.</summary>
    public IEnumerable<Finding> OutcomeFindings() =>
        Restore is null ? Findings : Findings.Except(Restore.Findings.Except(Restore.OutcomeFindings));

    public IEnumerable<ProofRow> ItemsIn(SourceProofState state) =>
        Rows.Where(row => row.PartOf is not null && row.State == state);

    /// <summary>Null if the point is proven without a warning.</summary>
    public ErrorCode? Outcome => OutcomeWith(changes: null).Code;

    /// <param name="changes">The result for the changes before the point.</param>
    public ProofOutcome OutcomeWith(ErrorCode? changes)
    {
        var findings = OutcomeFindings().ToList();
        var outcome = ProofOutcome.Of(Rows, Passed is false, changes, findings.Exists(finding => finding.IsDegrading));
        return findings.Exists(finding => finding is { IsDamage: true, IsOfWholeApplication: true })
            ? outcome with
            {
                Code = ErrorCode.Damaged,
            }
            : outcome;
    }
}

/// <summary>A part of a point that was tested.</summary>
/// <param name="Part">As <c>RestoreParts</c> calls it.</param>
/// <param name="Text">What was seen, in a few words.</param>
public sealed record CoveredPart(string Part, string Text);
