using System.Text.Json.Serialization;

namespace Dr.Sources.Volumes.Format;

/// <summary>The JSON that follows the bytes of the log in a segment's encrypted data.</summary>
/// <param name="Earlier">The last commit before this segment; null if the chain has none.</param>
/// <param name="EarlierEvents">The number of the previous segment that has events; null if none has.</param>
internal sealed record LogNotes(LogCommit? Earlier, long? EarlierEvents)
{
    /// <summary>Each millisecond since 1970 that has a commit.</summary>
    public List<long> Times { get; init; } = [];

    /// <summary>For each of those, the position after its last commit.</summary>
    public List<long> Ends { get; init; } = [];

    /// <summary>For each of those, <see cref="LogFacts.Commits"/> before its first commit. Empty in earlier releases.</summary>
    public List<long> Counts { get; init; } = [];

    public List<LogEvent> Events { get; init; } = [];

    /// <returns>The commits of the chain by that time; null if no later one is counted here.</returns>
    public long? CountAt(DateTimeOffset time) =>
        Times.FindIndex(commit => commit > time.ToUnixTimeMilliseconds()) is >= 0 and var index && index < Counts.Count
            ? Counts[index]
            : null;

    /// <returns>Null if the chain has no commit by that time.</returns>
    public LogPlace? EndAt(DateTimeOffset time, long timeline) =>
        Times.FindLastIndex(commit => commit <= time.ToUnixTimeMilliseconds()) is >= 0 and var index
            ? new(timeline, Ends[index])
            : Earlier?.End;
}

/// <summary>What one transaction has destroyed in one table or database.</summary>
/// <param name="Time">The state one millisecond earlier does not have it.</param>
/// <param name="Rows">Exact for a delete or an update, and otherwise an estimate.</param>
public sealed record LogEvent(DateTimeOffset Time, LogEventKind Kind, string Name, long Rows)
{
    /// <summary>The name of a dropped column; otherwise null.</summary>
    public string? Column { get; init; }

    /// <summary>Null unless it is a series of deletions. It then has the time of the first.</summary>
    public long? Transactions { get; init; }

    /// <summary>The estimate after a delete. Null for other events, and if the delete shows that the estimate was wrong.</summary>
    public long? RowsLeft { get; init; }

    /// <summary>Null unless it stands for this many later ones too.</summary>
    [JsonIgnore]
    public long? Repeats { get; init; }

    /// <summary>Nothing is left of the rows, the column, the table or the database.</summary>
    [JsonIgnore]
    public bool IsTotal => Kind > LogEventKind.Delete || RowsLeft == 0;
}

public enum LogEventKind
{
    Update,
    Delete,
    Truncate,
    DropColumn,
    DropTable,
    DropDatabase,
}
