namespace Dr.Node.Protocol;

/// <summary>
/// Opens the WAL of a PostgreSQL primary, and starts a client for <see cref="QueryServer"/>. The node ends that client, and with it
/// its temporary slot, when the server begins to stop or the slot holds too much.
/// </summary>
/// <param name="Wal">Names the server and its <c>pg_wal</c>.</param>
/// <param name="PidFile">As the server sees the path.</param>
public sealed record OpenWal(ReserveSpace Wal, string PidFile, long Timeline, long SegmentSize, RunProgram Client)
    : NodeRequest<Done>;

/// <summary>Writes to the client, and returns the line that it prints.</summary>
/// <param name="Progress">Null until it is known.</param>
public sealed record QueryServer(string Input, WalProgress? Progress) : NodeRequest<ServerAnswer>;

/// <param name="Held">The position of the slot; null if there is none.</param>
/// <param name="Read">Dr has all WAL before this position.</param>
public sealed record WalProgress(long? Held, long Read, long Flushed);

/// <summary>Runs another client to its end. It does not wait for Dr to take the output, so its connection is short.</summary>
public sealed record QueryOnce(RunProgram Client) : NodeRequest<ServerAnswer>;

/// <param name="Output">Null if the client has failed, or was ended.</param>
public sealed record ServerAnswer(WalState State, string? Output) : NodeMessage
{
    /// <summary>For <see cref="WalState.Ended"/>: the time since the server was last seen.</summary>
    public TimeSpan EndedAgo { get; init; }

    /// <summary>For <see cref="WalState.Ended"/>: its WAL reaches at least this position.</summary>
    public long End { get; init; }
}

public enum WalState
{
    Running,

    /// <summary>The slot held more than the disk allows.</summary>
    Released,

    Stopping,

    /// <summary>The node has closed the files, and serves the rest of the WAL from memory.</summary>
    Ended,
}

/// <summary>Sends bytes of one segment, or fewer if it is gone. They may be those of a recycled file.</summary>
public sealed record ReadWal(long Timeline, long Position, int Count) : NodeRequest<Done>;
