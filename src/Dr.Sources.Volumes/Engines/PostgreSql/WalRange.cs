using System.Globalization;
using System.Text.RegularExpressions;
using Dr.Errors;

namespace Dr.Sources.Volumes.Engines.PostgreSql;

/// <summary>The part of PostgreSQL's write-ahead log that a backup needs. Positions are in bytes. Pure.</summary>
/// <param name="End">The position after the last byte.</param>
internal sealed partial record WalRange(long Start, long End, long SegmentSize)
{
    private const int SegmentHeaderSize = 40;

    /// <summary>The position at which its last segment ends.</summary>
    public long SegmentEnd => (((End - 1) / SegmentSize) + 1) * SegmentSize;

    public static bool IsSegment(string name) => Segment().IsMatch(name);

    /// <summary>It never gets shorter. The position for the next record is behind the header of a segment that may not exist yet.</summary>
    public WalRange Until(long position)
    {
        var offset = position % SegmentSize;
        return this with { End = Math.Max(End, offset <= SegmentHeaderSize ? position - offset : position) };
    }

    /// <summary>Whether it ends inside this file, which may then have later records.</summary>
    public bool EndsIn(string name) => End != SegmentEnd && IsSegment(name) && NumberOf(name) == End / SegmentSize;

    /// <summary>Its segments on all timelines, and the history of those timelines.</summary>
    /// <param name="files">The names in <c>pg_wal</c>.</param>
    /// <exception cref="SourceUnavailableException">A segment is missing.</exception>
    public List<string> Select(IEnumerable<string> files)
    {
        var first = Start / SegmentSize;
        var last = (End - 1) / SegmentSize;
        var needed = files
            .Where(name =>
                IsSegment(name) ? NumberOf(name) >= first && NumberOf(name) <= last : History().IsMatch(name)
            )
            .ToList();
        return needed.Where(IsSegment).DistinctBy(NumberOf).Count() == last - first + 1 ? needed : throw Removed();
    }

    public static SourceUnavailableException Removed() =>
        new(
            "the server has removed WAL that the backup needs",
            "raise max_slot_wal_keep_size, or run the backup when the database is less busy"
        );

    // A name has 8 digits each for the timeline, the upper half of the position, and the segment within that half.
    private long NumberOf(string name) =>
        (long.Parse(name[8..16], NumberStyles.HexNumber, null) * ((1L << 32) / SegmentSize))
        + long.Parse(name[16..], NumberStyles.HexNumber, null);

    [GeneratedRegex("^[0-9A-F]{24}$")]
    private static partial Regex Segment();

    [GeneratedRegex(@"^[0-9A-F]{8}\.history$")]
    private static partial Regex History();
}
