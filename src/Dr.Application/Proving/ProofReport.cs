using System.Text.Json.Serialization;
using Dr.Errors;
using Dr.Findings;
using Dr.Modules.Sources;
using Dr.Proofs;

namespace Dr.Application.Proving;

/// <summary>The result of a proof.</summary>
/// <param name="Proof">The recorded proof; null if the trial was inconclusive.</param>
public sealed record ProofReport(RecoveryPointId Id, ClusterName Cluster, TrialReport Trial, Proof? Proof)
{
    /// <summary>Null without continuous protection.</summary>
    public ChangesReport? Changes { get; init; }

    public IReadOnlyList<ProofRow> Rows => Trial.Rows;

    public string Headline => Result.Headline;

    [JsonIgnore]
    public ErrorCode? Outcome => Result.Code;

    [JsonIgnore]
    public IReadOnlyList<Finding> Findings => [.. Trial.Findings, .. Changes?.Findings ?? []];

    private ProofOutcome Result => Trial.OutcomeWith(Changes?.Outcome);
}
