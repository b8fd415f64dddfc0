using System.Buffers.Binary;
using Dr.Modules.Browsing;

namespace Dr.Sources.MySql.Binlog;

/// <summary>Counts the rows in a rows event. The event has no count, so each value is skipped by the length that its type gives. Pure.</summary>
internal static class RowCounter
{
    private const byte PartialUpdate = 39;
    private const byte Json = 245;

    // The bytes that a decimal needs for up to eight leftover digits.
    private static readonly int[] s_digitBytes = [0, 1, 1, 2, 2, 3, 3, 4, 4];

    public static ChangeType TypeOf(BinlogEvent rows) =>
        (byte)rows.Type switch
        {
            23 or 30 or 166 or 169 => ChangeType.Created,
            25 or 32 or 168 or 171 => ChangeType.Deleted,
            _ => ChangeType.Changed,
        };

    /// <returns>Null if the event is compressed, or has a type whose length the log does not give.</returns>
    public static long? Count(BinlogEvent map, BinlogEvent rows)
    {
        try
        {
            return (byte)rows.Type > PartialUpdate ? null : Count(ColumnsOf(map.Body), rows);
        }
        catch (Exception exception)
            when (exception is FormatException or ArgumentOutOfRangeException or IndexOutOfRangeException)
        {
            return null;
        }
    }

    private static long Count(List<Column> columns, BinlogEvent rows)
    {
        // After the table ID and the flags, version 2 has extra data whose length includes itself.
        var body = rows.Body[8..];
        body = (byte)rows.Type >= 30 ? body[BinaryPrimitives.ReadUInt16LittleEndian(body)..] : body;
        ReadPacked(ref body);
        var first = ReadPresent(ref body, columns);
        var second = TypeOf(rows) == ChangeType.Changed ? ReadPresent(ref body, columns) : null;
        long count = 0;
        for (; !body.IsEmpty; count++)
        {
            var left = body.Length;
            SkipImage(ref body, first);
            if ((byte)rows.Type == PartialUpdate && (ReadPacked(ref body) & 1) != 0)
            {
                Take(ref body, (columns.Count(column => column.Type == Json) + 7) / 8);
            }

            SkipImage(ref body, second ?? []);
            if (body.Length == left)
            {
                throw new FormatException("a row has no columns");
            }
        }

        return count;
    }

    private static List<Column> ColumnsOf(ReadOnlySpan<byte> map)
    {
        var body = map[8..];
        // The schema and the table: each a length, its bytes and a zero.
        Take(ref body, body[0] + 2);
        Take(ref body, body[0] + 2);
        var count = ReadPacked(ref body);
        var types = Take(ref body, count);
        ReadPacked(ref body);
        var columns = new List<Column>();
        foreach (var type in types)
        {
            var metadata = Take(
                ref body,
                type switch
                {
                    4 or 5 or 17 or 18 or 19 or 140 or 242 or Json or (>= 249 and <= 252) or 255 => 1,
                    15 or 16 or 141 or 246 or 247 or 248 or 253 or 254 => 2,
                    _ => 0,
                }
            );
            columns.Add(ColumnOf(type, metadata.Length > 0 ? metadata[0] : 0, metadata.Length > 1 ? metadata[1] : 0));
        }

        return columns;
    }

    // The numbers are those of enum_field_types.
    private static Column ColumnOf(byte type, int first, int second) =>
        type switch
        {
            6 => new(type, 0),
            1 or 13 => new(type, 1),
            2 => new(type, 2),
            9 or 10 or 11 or 14 => new(type, 3),
            3 or 4 or 7 => new(type, 4),
            5 or 8 or 12 => new(type, 8),
            16 => new(type, second + (first > 0 ? 1 : 0)),
            17 => new(type, 4 + ((first + 1) / 2)),
            18 => new(type, 5 + ((first + 1) / 2)),
            19 => new(type, 3 + ((first + 1) / 2)),
            246 => new(type, DecimalBytes(first - second) + DecimalBytes(second)),
            15 or 141 or 253 => new(type, second > 0 ? 2 : 1, IsLength: true),
            140 or 242 or Json or (>= 249 and <= 252) or 255 => new(type, first, IsLength: true),
            // CHAR, ENUM and SET share a type. The first byte has the real one, and two high bits of a CHAR's length, inverted.
            247 or 248 or 254 when first is 247 or 248 => new(type, second),
            254 => new(type, (first & 0x30) == 0x30 ? 1 : 2, IsLength: true),
            _ => throw new FormatException($"unknown column type {type}"),
        };

    private static int DecimalBytes(int digits) => (digits / 9 * 4) + s_digitBytes[digits % 9];

    private static List<Column> ReadPresent(ref ReadOnlySpan<byte> body, List<Column> columns)
    {
        var bits = Take(ref body, (columns.Count + 7) / 8).ToArray();
        return [.. columns.Where((_, index) => IsSet(bits, index))];
    }

    private static void SkipImage(ref ReadOnlySpan<byte> body, List<Column> present)
    {
        var nulls = Take(ref body, (present.Count + 7) / 8);
        for (var index = 0; index < present.Count; index++)
        {
            var value = Take(ref body, IsSet(nulls, index) ? 0 : present[index].Bytes);
            Take(ref body, present[index].IsLength ? Number(value) : 0);
        }
    }

    private static bool IsSet(ReadOnlySpan<byte> bits, int index) => (bits[index / 8] & (1 << (index % 8))) != 0;

    private static int ReadPacked(ref ReadOnlySpan<byte> body) =>
        Take(ref body, 1)[0] is var first && first < 251 ? first : Number(Take(ref body, first - 250));

    private static int Number(ReadOnlySpan<byte> littleEndian)
    {
        Span<byte> padded = stackalloc byte[8];
        littleEndian.CopyTo(padded);
        return BinaryPrimitives.ReadInt32LittleEndian(padded);
    }

    private static ReadOnlySpan<byte> Take(scoped ref ReadOnlySpan<byte> body, int count)
    {
        var taken = body[..count];
        body = body[count..];
        return taken;
    }

    /// <param name="IsLength">The bytes give the length of the value that follows them.</param>
    private sealed record Column(byte Type, int Bytes, bool IsLength = false);
}
