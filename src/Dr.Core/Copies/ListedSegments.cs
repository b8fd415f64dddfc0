using Dr.Segments;

namespace Dr.Copies;

/// <summary>Remembers the segments of one store between the runs of a copy, so that each run lists only what was added.</summary>
/// <param name="sources">The sources that may get their first segments.</param>
public sealed class ListedSegments(IReadOnlyList<string> sources, TimeProvider clock)
{
    // Only a full listing shows a loss inside a chain.
    private static readonly TimeSpan s_listAllEvery = TimeSpan.FromHours(6);

    private IReadOnlyList<SegmentChain>? _chains;
    private long _listedAt;

    /// <summary>Whether the last update has listed everything.</summary>
    internal bool IsFresh { get; private set; }

    /// <summary>Makes the next run list everything.</summary>
    public void Forget() => _chains = null;

    internal async Task<IReadOnlyList<SegmentChain>> UpdateAsync(
        SegmentListing listing,
        CancellationToken cancellationToken
    )
    {
        IsFresh = _chains is null || clock.GetElapsedTime(_listedAt) >= s_listAllEvery;
        if (_chains is null || IsFresh)
        {
            (_chains, _listedAt) = (await listing.ListAsync(null, cancellationToken), clock.GetTimestamp());
            return _chains;
        }

        var earlier = _chains.ToLookup(chain => chain.Source);
        var chains = new List<SegmentChain>();
        foreach (var source in earlier.Select(known => known.Key).Union(sources))
        {
            chains.AddRange(await listing.UpdateAsync(source, [.. earlier[source]], cancellationToken));
        }

        return _chains = chains;
    }
}
