namespace Dr.Segments;

/// <summary>Lists every segment of one source after a time, and an outline of the earlier ones.</summary>
/// <remarks>Segments are stored at regular intervals, so a few headers show which number belongs to that time.</remarks>
internal sealed class RecentListing(SegmentReader segments, DateTimeOffset since)
{
    // To skip fewer segments saves no request.
    private const int MinStride = 500;
    private const int MaxStride = 1 << 17;

    // The estimate is rarely exact, and a segment after the time is of no use.
    private const int Margin = 100;
    private const int MaxProbes = 12;

    private static readonly TimeSpan s_shortestInterval = TimeSpan.FromSeconds(1);

    private bool _isReached;

    public Task<IReadOnlyList<SegmentChain>> ListAsync(string source, CancellationToken cancellationToken) =>
        segments.Listing.OutlineAsync(source, SkipAsync, cancellationToken);

    private async Task<long> SkipAsync(
        string source,
        RecoveryPointId id,
        long number,
        CancellationToken cancellationToken
    )
    {
        var chain = new SegmentChain(source, id, [number]);
        if (_isReached || await segments.FirstIntactAsync(chain, [number], cancellationToken) is not { } known)
        {
            return number;
        }

        var interval = known.Until - known.Since;
        var missing = long.MaxValue;
        for (var probes = 0; probes < MaxProbes; probes++)
        {
            var ahead = (since - known.ReadUntil) / (interval > s_shortestInterval ? interval : s_shortestInterval);
            var stride = (long)Math.Min(ahead - Margin, MaxStride);
            _isReached = stride < MinStride;
            stride = stride < missing - known.Number ? stride : (missing - known.Number) / 2;
            if (stride < MinStride)
            {
                break;
            }

            if (await segments.FirstIntactAsync(chain, [known.Number + stride], cancellationToken) is { } probe)
            {
                interval = (probe.ReadUntil - known.ReadUntil) / stride;
                known = probe.ReadUntil < since ? probe : known;
            }
            else
            {
                missing = known.Number + stride;
            }
        }

        return known.Number;
    }
}
