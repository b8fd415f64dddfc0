using System.Text.Json.Serialization;

namespace Dr.Service.Watching;

/// <summary>A backup job that failed, or several in a row that failed on one day for the same cause.</summary>
/// <param name="Number">Identifies it within its cluster.</param>
/// <param name="StartedAt">Of the last attempt, like <paramref name="EndedAt"/> and <paramref name="Log"/>.</param>
internal sealed record FailedBackup(
    int Number,
    int Attempts,
    [property: JsonPropertyName("begunAt")] DateTimeOffset StartedAt,
    DateTimeOffset EndedAt,
    string Cause,
    string Hint,
    IReadOnlyList<StepLogLine> Log
);
