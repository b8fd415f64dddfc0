using System.Globalization;
using Dr.Segments;

namespace Dr.Sources.MySql.Binlog;

/// <summary>The records and positions in the database's segments. A record's body is unchanged binary log events.</summary>
internal static class BinlogRecords
{
    /// <summary>The format description, which begins each transaction.</summary>
    public const char Format = 'F';

    /// <summary>Table maps, then rows events of which the last ends the statement.</summary>
    public const char Rows = 'R';

    /// <summary>A query event with DDL.</summary>
    public const char Definition = 'D';

    /// <summary>A query event that sets a savepoint or rolls back to one.</summary>
    public const char Savepoint = 'S';

    // An offset is the file's number followed by ten digits for the position in it.
    private const long PerFile = 10_000_000_000;

    /// <param name="file">As the server names it: <c>binlog.000042</c>.</param>
    /// <param name="schemas">Part of the log's identity, because segments hold the changes of these only.</param>
    public static LogPosition PositionOf(string file, long offset, IEnumerable<string> schemas)
    {
        var dot = file.LastIndexOf('.');
        return new LogPosition(
            $"{file[..dot]} for {string.Join(", ", schemas.Order(StringComparer.Ordinal))}",
            (long.Parse(file.AsSpan(dot + 1), CultureInfo.InvariantCulture) * PerFile) + offset
        );
    }

    public static (long File, long Offset) Split(long offset) => Math.DivRem(offset, PerFile);

    public static long Join(long file, long offset) => (file * PerFile) + offset;
}
