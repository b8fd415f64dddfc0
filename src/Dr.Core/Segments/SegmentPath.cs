using Dr.Errors;

namespace Dr.Segments;

/// <summary>The verified headers from one segment to the first that reaches a moment, or to the end of the chain.</summary>
/// <param name="Headers">In order. A sample has the first, some in between, and the last ones without a gap.</param>
/// <param name="Scale">The stored size of all segments, divided by that of <paramref name="Headers"/>.</param>
internal sealed record SegmentPath(IReadOnlyList<SegmentHeader> Headers, double Scale = 1)
{
    // A burst of changes fills several segments with the same time, so the moment is sought among this many at the end.
    private const int SampleSize = 64;

    // Up to this length, reading every header is as fast as a listing and a sample.
    private const int ShortPath = 8 * SampleSize;

    /// <summary>The number of segments whose headers were not read.</summary>
    public long Unread => Headers[^1].Number - Headers[0].Number + 1 - Headers.Count;

    /// <exception cref="IntegrityException">A segment on the way is missing or damaged.</exception>
    public static async Task<SegmentPath> ReadAsync(
        SegmentReader segments,
        SegmentChain chain,
        SegmentHeader first,
        RestoreMoment moment,
        CancellationToken cancellationToken
    )
    {
        var path = new List<SegmentHeader>();
        try
        {
            await foreach (var header in segments.ReadOnAsync(chain, first, cancellationToken))
            {
                path.Add(header);
                if (header.Reaches(moment))
                {
                    break;
                }
            }

            return new(path);
        }
        catch (IntegrityException exception)
        {
            throw new IntegrityException(
                exception.Message,
                $"restore a moment up to {RestoreMoment.Text(path[^1].Until)}, or start from a later point: `latest --at now`",
                exception
            );
        }
    }

    /// <summary>Checks that every segment exists, and reads only some headers.</summary>
    /// <returns>Null if the path is short or has damage. <see cref="ReadAsync"/> then finds where that begins.</returns>
    public static async Task<SegmentPath?> SampleAsync(
        SegmentReader segments,
        SegmentChain chain,
        SegmentHeader first,
        RestoreMoment moment,
        CancellationToken cancellationToken
    )
    {
        var reaching =
            moment == new RestoreMoment() || chain.Numbers[^1] - first.Number < ShortPath
                ? null
                : await segments.SeekAsync(chain, header => header.Reaches(moment), cancellationToken);
        var last = reaching?.Number ?? chain.Numbers[^1];
        var count = (int)(last - first.Number + 1);
        if (
            count <= ShortPath
            || await segments.Listing.ListRangeAsync(chain, first.Number, last, cancellationToken) is not { } listed
            || listed.Numbers.Count != count
        )
        {
            return null;
        }

        var sample = Enumerable
            .Range(0, count)
            .Where(index => index % (count / SampleSize) == 0 || index >= count - SampleSize)
            .ToList();
        var headers = await ReadAhead
            .InOrderAsync(
                sample,
                index => segments.FirstIntactAsync(chain, [first.Number + index], cancellationToken),
                SegmentReader.AtOnce
            )
            .OfType<SegmentHeader>()
            .ToListAsync(cancellationToken);
        return headers.Count == sample.Count
            ? new(
                headers,
                (double)listed.Stored.Sum(stored => stored.Size) / sample.Sum(index => listed.Stored[index].Size)
            )
            : null;
    }
}
