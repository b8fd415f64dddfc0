using System.Text.Json.Serialization;
using Dr.Errors;
using Dr.Findings;
using Dr.Service.Work;

namespace Dr.Service.Api;

/// <summary>A finished job.</summary>
/// <param name="Code">Null on success.</param>
/// <param name="Text">The result in one sentence.</param>
/// <param name="Hint">The next step; empty if there is none.</param>
/// <param name="Point">The recovery point that the job worked on.</param>
internal sealed record ApiEnded(
    ClusterName Cluster,
    JobKind Kind,
    [property: JsonPropertyName("begunAt")] DateTimeOffset StartedAt,
    DateTimeOffset EndedAt,
    ErrorCode? Code,
    string Text,
    string Hint,
    RecoveryPointId? Point,
    IReadOnlyList<Finding> Findings
)
{
    public static ApiEnded Of(JobOutcome outcome) =>
        new(
            outcome.Item.Cluster,
            outcome.Item.Kind,
            outcome.StartedAt,
            outcome.EndedAt,
            outcome.Result.Code,
            outcome.Result.Text,
            outcome.Result.Hint,
            outcome.Result.Point,
            outcome.Result.Findings
        );
}
