using System.Globalization;
using Dr.Segments;
using Dr.Sources.MySql.Binlog;

namespace Dr.Sources.MySql.Changes;

/// <summary>The mark of a position in the binary log. It shows whether the server still has the history that Dr followed.</summary>
/// <param name="File">Identifies the file; null before Dr has read from it. The mark of a point is the point's time.</param>
/// <param name="LastSize">Of the event that ends at the position; 0 if it is not known.</param>
internal sealed record BinlogMark(string? File, int LastSize = 0, string? LastFingerprint = null)
{
    public static BinlogMark Of(SegmentWriter writer) =>
        writer.Position.Mark?.Split(';') switch
        {
            [var file, var size, var fingerprint] when writer.Fingerprints.CanCompare(fingerprint) => new(
                file,
                int.Parse(size, CultureInfo.InvariantCulture),
                fingerprint
            ),
            var parts => new(parts?[0]),
        };

    public static string FileOf(BinlogEvent format) => $"server {format.ServerId} at {format.Time.ToUnixTimeSeconds()}";

    // A point does not identify the file, but the file must be older than the point.
    public bool Matches(BinlogEvent format) =>
        long.TryParse(File, CultureInfo.InvariantCulture, out var taken)
            ? format.Time.ToUnixTimeSeconds() <= taken
            : File is null || File == FileOf(format);

    public override string ToString() => LastSize == 0 ? $"{File}" : $"{File};{LastSize};{LastFingerprint}";
}
