using System.Text.Json.Serialization;

namespace Dr.Sources.Kubernetes.Planning;

/// <summary>The result of waiting for the workloads.</summary>
/// <param name="Ready">Their names, each as <c>Kind/namespace/name</c>.</param>
public sealed record WorkloadsObservation(IReadOnlyList<string> Ready, IReadOnlyList<UnreadyWorkload> NotReady)
{
    /// <summary>Why the workloads were not checked; null if they were.</summary>
    public string? NotChecked { get; init; }

    /// <summary>The selected workloads that the run has not waited for, as they were at its end; null if there are none.</summary>
    public WorkloadsObservation? Others { get; init; }

    /// <summary>Those that are ready only because they are scaled to 0, and that the application may need; null if there are none.</summary>
    public IReadOnlyList<string>? Stopped { get; init; }

    /// <summary>There was no workload to wait for.</summary>
    [JsonIgnore]
    public bool IsEmpty => NotChecked is null && Ready.Count + NotReady.Count == 0;

    public override string ToString() =>
        NotChecked is not null ? $"not checked: {NotChecked}"
        : IsEmpty ? "no workload to wait for"
        : $"{Ready.Count} of {Ready.Count + NotReady.Count} ready";
}

public sealed record UnreadyWorkload(string Name, string Reason);
