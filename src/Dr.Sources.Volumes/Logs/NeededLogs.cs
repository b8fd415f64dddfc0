using Dr.Segments;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Logs;

/// <summary>Looks for the segments that captures need, with one request for each thousand.</summary>
internal static class NeededLogs
{
    /// <returns>Whether the store lists all segments of one of these replays.</returns>
    public static async Task<Func<LogSegments, bool>> ListAsync(
        SegmentReader segments,
        IEnumerable<LogSegments> replays,
        CancellationToken cancellationToken
    )
    {
        var stored = new Dictionary<(string, RecoveryPointId), HashSet<long>>();
        foreach (var same in replays.GroupBy(replay => (replay.Stream, replay.Chain)))
        {
            var (first, last) = (same.Min(replay => replay.First), same.Max(replay => replay.Last));
            var outline = new SegmentChain(same.Key.Stream, same.Key.Chain, [.. Enumerable.Sequence(first, last, 1)]);
            var listed = await segments.Listing.ListRangeAsync(outline, first, last, cancellationToken);
            stored[same.Key] = [.. listed?.Numbers.Except(listed.Empty) ?? []];
        }

        return replay =>
            stored[(replay.Stream, replay.Chain)].IsSupersetOf(Enumerable.Sequence(replay.First, replay.Last, 1));
    }
}
