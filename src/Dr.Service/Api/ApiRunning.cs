using System.Text.Json.Serialization;
using Dr.Runs;
using Dr.Service.Work;

namespace Dr.Service.Api;

/// <summary>A running job with its unfinished steps.</summary>
internal sealed record ApiRunning(
    ClusterName Cluster,
    JobKind Kind,
    [property: JsonPropertyName("begunAt")] DateTimeOffset StartedAt,
    IReadOnlyList<RunEvent> Steps
)
{
    /// <summary>Null unless the job captures one.</summary>
    public string? Namespace { get; init; }

    public static ApiRunning Of(RunningJob work) =>
        new(work.Item.Cluster, work.Item.Kind, work.StartedAt, work.Steps) { Namespace = work.Item.Namespace };
}
