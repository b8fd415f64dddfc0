using Dr.Segments;

namespace Dr.Copies;

/// <summary>How far a copy is behind the primary store. Pure.</summary>
public static class CopyLag
{
    /// <summary>Longer than the upload of a large point, and than a short outage of a remote site.</summary>
    public static TimeSpan Tolerated { get; } = TimeSpan.FromHours(1);

    /// <summary>
    /// The longest of: how long a point that is newer than the copy's newest has been waiting, and how much earlier the changes of a source
    /// end in the copy.
    /// </summary>
    /// <param name="points">When each usable point of the primary was completed.</param>
    /// <param name="copiedPoint">The copy's newest point; null if it has none.</param>
    /// <param name="chains">Where the chains of the primary end.</param>
    /// <param name="copiedSegments">The copy's newest segment of each source.</param>
    public static TimeSpan Of(
        IEnumerable<(RecoveryPointId Id, DateTimeOffset Time)> points,
        RecoveryPointId? copiedPoint,
        IEnumerable<(string Source, RecoveryPointId Chain, DateTimeOffset Until)> chains,
        IReadOnlyDictionary<string, SegmentHeader> copiedSegments,
        DateTimeOffset now
    ) =>
        points
            .Where(point => !(point.Id <= copiedPoint))
            .Select(point => now - point.Time)
            .Concat(
                chains.Select(end =>
                    end.Until - (copiedSegments.GetValueOrDefault(end.Source)?.Until ?? end.Chain.Time)
                )
            )
            .Append(TimeSpan.Zero)
            .Max();
}
