namespace Dr.Segments;

/// <summary>The segments of one source that follow each other without a gap, as the store lists them.</summary>
/// <param name="Id">The point at which it begins.</param>
/// <param name="Numbers">Ascending, and never empty. The first ones may have been pruned.</param>
public sealed record SegmentChain(string Source, RecoveryPointId Id, IReadOnlyList<long> Numbers)
{
    /// <summary>When the store received each segment, and its size. Empty unless every segment was listed.</summary>
    public IReadOnlyList<(DateTimeOffset Time, long Size)> Stored { get; init; } = [];

    /// <summary>Whether segments between its ends were not listed, so that some of <see cref="Numbers"/> may be missing.</summary>
    public bool IsOutline => Stored.Count < Numbers.Count;

    /// <summary>The numbers of the listed segments that have no bytes.</summary>
    public IReadOnlyList<long> Empty { get; init; } = [];

    /// <summary>The segments at these indexes.</summary>
    public SegmentChain Part(Range range) =>
        this with
        {
            Numbers = [.. Numbers.Take(range)],
            Stored = [.. Stored.Take(range)],
        };
}
