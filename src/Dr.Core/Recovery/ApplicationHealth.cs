namespace Dr.Recovery;

/// <summary>Whether the restored application works, or the result of one check of it.</summary>
/// <param name="Reason">Null if it works.</param>
public sealed record ApplicationHealth(ApplicationState State, string? Reason = null)
{
    /// <summary>The time of the oldest files that the run has restored; null if it has restored none.</summary>
    public DateTimeOffset? FilesAsOf { get; init; }

    public override string ToString() =>
        State switch
        {
            ApplicationState.DoesNotWork => $"the application does not work: {Reason}",
            ApplicationState.NotChecked => $"the application is not known to work: {Reason}",
            _ when FilesAsOf is { } time =>
                $"the application works, with the files of {time.UtcDateTime:yyyy-MM-dd'T'HH:mm:ss.fff'Z'}",
            _ => "the application works",
        };
}

/// <summary>From best to worst.</summary>
public enum ApplicationState
{
    Works,
    NotChecked,
    DoesNotWork,
}
