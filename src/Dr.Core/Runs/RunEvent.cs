using System.Text.Json.Serialization;

namespace Dr.Runs;

/// <summary>A progress event of a long run. Nothing may depend on it.</summary>
/// <param name="Step">Stable id of the step, for example <c>etcd/snapshot.db</c> or <c>etcd/start@etcd-1</c>.</param>
/// <param name="Kind">What happened to the step.</param>
/// <param name="Text">For display: the title at the start, the result at the end, or the reason for a failure.</param>
/// <param name="Done">Bytes done so far; null if the step has no size.</param>
/// <param name="Total">Bytes expected; null if unknown.</param>
public sealed record RunEvent(string Step, RunEventKind Kind, string Text, long? Done = null, long? Total = null)
{
    /// <summary>The recent rate; null if the step does not measure it.</summary>
    public long? BytesPerSecond { get; init; }

    /// <summary>One of <see cref="Phases"/>, at the start of a step that begins it; otherwise null.</summary>
    [JsonIgnore]
    public string? Phase { get; init; }
}
