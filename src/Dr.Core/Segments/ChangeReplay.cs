namespace Dr.Segments;

/// <summary>The transactions that take one source from a point to a moment. The chain of their segments has been verified.</summary>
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
    /// <summary>Plain bytes of the segments.</summary>
    public long PlainSize { get; init; }

    /// <summary>The ranges of offsets that Dr read after a disconnection, so that their times are not exact.</summary>
    public IReadOnlyList<(long From, long To)> ReadLate { get; init; } = [];

    /// <summary>If Dr was not connected at the moment: when it last was. Otherwise null.</summary>
    public DateTimeOffset? DisconnectedSince { get; init; }
}
