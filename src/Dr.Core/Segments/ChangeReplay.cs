namespace Dr.Segments;

/// <summary>The transactions that take one source from a point to a moment. No record is returned before the chain up to it is verified.</summary>
/// <param name="Start">The point's offset.</param>
/// <param name="End">The offset after the last transaction.</param>
/// <param name="Reached">The moment.</param>
/// <param name="ReadAsync">Reads their records, with the notes that belong to them.</param>
public sealed record ChangeReplay(
    long Start,
    long End,
    DateTimeOffset Reached,
    Func<CancellationToken, IAsyncEnumerable<ChangeRecord>> ReadAsync
)
{
    /// <summary>Like <see cref="ReadAsync"/>, but may leave out transactions before a time.</summary>
    public required Func<
        DateTimeOffset,
        CancellationToken,
        IAsyncEnumerable<ChangeRecord>
    > ReadRecentAsync { get; init; }

    /// <summary>Plain bytes of the segments; an estimate if there are <see cref="UnreadSegments"/>.</summary>
    public long PlainSize { get; init; }

    /// <summary>How many of the segments are known to exist, but are verified only when the records are read.</summary>
    public long UnreadSegments { get; init; }

    /// <summary>The ranges of offsets that Dr read after a disconnection, so that their times are not exact.</summary>
    /// <remarks>With <see cref="UnreadSegments"/>, it is complete only after the records were read.</remarks>
    public IEnumerable<(long From, long To)> ReadLate { get; init; } = [];

    /// <summary>If the chain ends right after these changes: why, and when Dr noticed it.</summary>
    public (string Reason, DateTimeOffset At)? Gap { get; init; }

    /// <summary>If Dr was not connected at the moment: when it last was. Otherwise null.</summary>
    public DateTimeOffset? DisconnectedSince { get; init; }

    /// <summary>If transactions before the moment may be left out: the time up to which none is. Otherwise null.</summary>
    public DateTimeOffset? InexactSince { get; init; }
}
