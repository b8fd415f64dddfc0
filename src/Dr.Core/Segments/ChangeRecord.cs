using System.Buffers.Binary;

namespace Dr.Segments;

/// <summary>One record in the data of a segment.</summary>
/// <param name="Kind">Defined by the source: an upper-case letter for a change, a lower-case one for a note about changes.</param>
/// <param name="Time">When the transaction was first known to be committed.</param>
/// <param name="After">The offset that the transaction follows. All records of a transaction have the same.</param>
public sealed record ChangeRecord(char Kind, DateTimeOffset Time, long After, ReadOnlyMemory<byte> Body)
{
    private const int HeadSize = 21;

    public bool IsChange => char.IsAsciiLetterUpper(Kind);

    /// <summary>Reads from the stream's position to its end.</summary>
    public static IEnumerable<ChangeRecord> ReadAll(Stream data)
    {
        var head = new byte[HeadSize];
        while (data.ReadAtLeast(head, HeadSize, throwOnEndOfStream: false) > 0)
        {
            var body = new byte[BinaryPrimitives.ReadInt32LittleEndian(head.AsSpan(17))];
            data.ReadExactly(body);
            var time = DateTimeOffset.UnixEpoch.AddTicks(
                BinaryPrimitives.ReadInt64LittleEndian(head.AsSpan(1)) * TimeSpan.TicksPerMicrosecond
            );
            yield return new ChangeRecord(
                (char)head[0],
                time,
                BinaryPrimitives.ReadInt64LittleEndian(head.AsSpan(9)),
                body
            );
        }
    }

    public void WriteTo(Stream data)
    {
        Span<byte> head = stackalloc byte[HeadSize];
        head[0] = (byte)Kind;
        BinaryPrimitives.WriteInt64LittleEndian(
            head[1..],
            (Time - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond
        );
        BinaryPrimitives.WriteInt64LittleEndian(head[9..], After);
        BinaryPrimitives.WriteInt32LittleEndian(head[17..], Body.Length);
        data.Write(head);
        data.Write(Body.Span);
    }
}
