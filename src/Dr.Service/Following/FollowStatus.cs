using Dr.Protection;
using Dr.Segments;

namespace Dr.Service.Following;

/// <summary>What is known about the continuous protection of one source.</summary>
/// <param name="Since">The time from which lag is counted: the end of the newest segment, or the start of the service.</param>
internal sealed record FollowStatus(ClusterName Cluster, string Source, DateTimeOffset Since)
{
    /// <summary>The newest segment; null if there is none.</summary>
    public SegmentHeader? Newest { get; init; }

    /// <summary>The last segment of a chain that ended recently; otherwise null.</summary>
    public SegmentHeader? Gap { get; init; }

    /// <summary>Why no segment is being stored; null if nothing is known to be wrong.</summary>
    public string? Problem { get; init; }

    /// <summary>The source cannot be followed as it is configured. A check reports that.</summary>
    public bool IsBlocked { get; init; }

    /// <summary>As of the last poll of the store, oldest first.</summary>
    public IReadOnlyList<CoveredWindow> Windows { get; init; } = [];

    /// <summary>The start of the newest window; null if it has ended or is not known yet.</summary>
    public DateTimeOffset? CoveredFrom =>
        Newest is { Gap: null } newest
            ? Windows.LastOrDefault(window => window.Chain == newest.Chain && window.Gap is null)?.From
            : null;

    /// <summary>The sources of a poll, with the segments that were stored since.</summary>
    public static IReadOnlyList<RestorableSource> Extend(
        IEnumerable<RestorableSource> sources,
        IReadOnlyList<FollowStatus> followed
    ) =>
        [
            .. sources.Select(source =>
                followed
                    .Select(status => status.Newest)
                    .OfType<SegmentHeader>()
                    .Aggregate(source, (reached, newest) => reached.After(newest))
            ),
        ];

    public TimeSpan Lag(DateTimeOffset now) => now > Since ? now - Since : TimeSpan.Zero;
}
