using Dr.Manifests;

namespace Dr.Segments;

/// <summary>Where the changes after a point begin. A replay and a report of what can be restored use the same rules. Pure.</summary>
/// <param name="Position">The source's position in the point.</param>
public sealed record ChainStart(RecoveryPoint Point, LogPosition Position)
{
    /// <param name="chains">Those of the source, oldest first.</param>
    public SegmentChain? ChainIn(IEnumerable<SegmentChain> chains) =>
        chains.LastOrDefault(chain => chain.Id <= Point.Id);

    /// <summary>Whether a segment ends after the point. A replay begins with the first that does.</summary>
    public bool IsPassedBy(SegmentHeader header) =>
        header.To.Offset > Position.Offset || header.ReadUntil >= Point.CompletedAt;

    /// <summary>Whether no change between the point and that segment is left out.</summary>
    public bool IsCoveredFrom(SegmentHeader first) =>
        first.From.Log == Position.Log && first.From.Offset <= Position.Offset;

    /// <summary>A source that was restored reuses offsets, so the chain must have been followed after the point was taken.</summary>
    public bool IsSameHistory(SegmentHeader last) =>
        last.Chain == Point.Id || last.ReadUntil >= Point.StartedAt || last.LastChange >= Point.StartedAt;

    /// <summary>The moment of a replay up to that segment. It is not before the point's, unless the chain shows that a replica was cut off.</summary>
    public DateTimeOffset AtLeastPoint(DateTimeOffset reached, SegmentHeader last)
    {
        var own = Point.MomentOf(last.Source);
        var least =
            own != Point.StartedAt ? own
            : last.Replica?.Problem is null ? Point.CompletedAt
            : null;
        return least > reached ? least.Value : reached;
    }
}
