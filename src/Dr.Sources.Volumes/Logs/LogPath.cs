using Dr.Errors;
using Dr.Segments;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Logs;

/// <summary>
/// Consecutive segments of a database's log. Of a long path, only the headers that a question needs are read. The replay verifies the
/// others, with the same request as their data.
/// </summary>
/// <param name="known">The verified headers, in order. It has the first and the last.</param>
internal sealed class LogPath(SegmentReader segments, List<SegmentHeader> known)
{
    // So many headers are read at once, which is faster than a search.
    private const int ShortPath = 64;

    public IReadOnlyList<SegmentHeader> Known => known;

    public SegmentHeader First => known[0];

    public SegmentHeader Last => known[^1];

    /// <summary>Checks by a listing that all segments from one to another exist.</summary>
    /// <returns>Null if every header should be read instead: they are few, one is missing, or their recipients change.</returns>
    public static async Task<LogPath?> ListAsync(
        SegmentReader segments,
        SegmentHeader first,
        SegmentHeader last,
        CancellationToken cancellationToken
    )
    {
        if (last.Number - first.Number < ShortPath || last.SealedSince > first.Number)
        {
            return null;
        }

        var range = new LogSegments(last.Source, last.Chain, first.Number, last.Number, last.OwnDigest);
        var isStored = await NeededLogs.ListAsync(segments, [range], cancellationToken);
        return isStored(range) ? new(segments, [first, last]) : null;
    }

    /// <summary>The first header that meets a condition, which must also hold for all later ones.</summary>
    /// <returns>Null if none does.</returns>
    /// <exception cref="IntegrityException">A header that the search needs is damaged.</exception>
    public async Task<SegmentHeader?> FindAsync(Predicate<SegmentHeader> isReached, CancellationToken cancellationToken)
    {
        var index = known.FindIndex(isReached);
        while (index > 0 && known[index].Number > known[index - 1].Number + 1)
        {
            var middle = (known[index - 1].Number + known[index].Number) / 2;
            var chain = new SegmentChain(Last.Source, Last.Chain, [middle]);
            known.Insert(index, await segments.ReadAsync(chain, middle, cancellationToken));
            index = known.FindIndex(isReached);
        }

        return index < 0 ? null : known[index];
    }
}
