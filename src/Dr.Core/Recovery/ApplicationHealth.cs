namespace Dr.Recovery;

/// <summary>Whether the restored application works, or the result of one check of it.</summary>
/// <param name="Reason">Null if it works.</param>
public sealed record ApplicationHealth(ApplicationState State, string? Reason = null)
{
    /// <summary>The time of the oldest files that the run has restored; null if it has restored none.</summary>
    public DateTimeOffset? FilesAsOf { get; init; }
}

/// <summary>From best to worst.</summary>
public enum ApplicationState
{
    /// <summary>Its workloads are ready, and its databases answer. Dr sends no request to the application itself.</summary>
    Works,
    NotChecked,
    DoesNotWork,
}
