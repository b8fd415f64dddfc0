using System.Buffers;
using System.Numerics;
using System.Runtime.InteropServices;
using static System.Buffers.Binary.BinaryPrimitives;

namespace Dr.Sources.Volumes.Engines.PostgreSql.Wal;

/// <summary>Splits WAL into records. It checks each page address, link and checksum, because a recycled file has old records. Pure.</summary>
/// <param name="position">Where a record, or the header of its page, begins.</param>
/// <param name="previous">The start of the record before it; null if that is unknown.</param>
internal sealed class WalParser(WalLayout layout, long position, long? previous)
{
    private const int Continues = 0x0001;
    private const int OverwritesContinuation = 0x0008;
    private const int Alignment = 8;
    private const int UsualSize = 32 << 10;

    // A larger one is a gap. It bounds the memory.
    private const int MaxSize = 256 << 20;

    private ArrayBufferWriter<byte> _record = new();
    private long? _previous = previous;
    private long _start;
    private int _length;

    /// <summary>The position of the next byte that it takes.</summary>
    public long Next { get; private set; } = position;

    /// <summary>The bytes were not the next record. It then takes no more.</summary>
    public bool IsInvalid { get; private set; }

    private int Missing => ((_length + Alignment - 1) & -Alignment) - _record.WrittenCount;

    /// <param name="bytes">They end with a page or a record. Those that it has taken are removed.</param>
    /// <returns>False if it needs more bytes, or <see cref="IsInvalid"/>.</returns>
    public bool TryRead(ref ReadOnlySpan<byte> bytes, out WalRecord record)
    {
        record = default;
        while (!bytes.IsEmpty && !IsInvalid)
        {
            if (Next % layout.PageSize == 0)
            {
                var size = layout.HeaderSizeAt(Next);
                IsInvalid = bytes.Length < size || !TakePageHeader(bytes);
                Skip(ref bytes, IsInvalid ? 0 : size);
            }
            else if (_length == 0)
            {
                Begin(bytes);
            }
            else
            {
                var count = Math.Min(
                    Math.Min(Missing, bytes.Length),
                    (int)(layout.PageSize - (Next % layout.PageSize))
                );
                _record.Write(bytes[..count]);
                Skip(ref bytes, count);
                if (Missing == 0)
                {
                    return Finish(out record);
                }
            }
        }

        return false;
    }

    private static uint Crc(uint crc, ReadOnlySpan<byte> bytes)
    {
        foreach (var word in MemoryMarshal.Cast<byte, ulong>(bytes))
        {
            crc = BitOperations.Crc32C(crc, word);
        }

        foreach (var last in bytes[(bytes.Length & -sizeof(ulong))..])
        {
            crc = BitOperations.Crc32C(crc, last);
        }

        return crc;
    }

    private void Skip(ref ReadOnlySpan<byte> bytes, int count)
    {
        bytes = bytes[count..];
        Next += count;
    }

    // XLogPageHeaderData has the magic number, the flags, the timeline, the address, and what is left of a record.
    private bool TakePageHeader(ReadOnlySpan<byte> header)
    {
        var flags = ReadUInt16LittleEndian(header[2..]);

        // After a crash, the server leaves the start of an unfinished record, and continues on the next page.
        _length = (flags & OverwritesContinuation) == 0 ? _length : 0;
        var left = (flags & Continues) == 0 ? 0 : ReadInt32LittleEndian(header[16..]);
        return ReadInt64LittleEndian(header[8..]) == Next
            && left == (_length == 0 ? 0 : _length - _record.WrittenCount);
    }

    private void Begin(ReadOnlySpan<byte> bytes)
    {
        _start = Next;
        _record = _record.Capacity > UsualSize ? new() : _record;
        _record.ResetWrittenCount();
        IsInvalid = !TryReadInt32LittleEndian(bytes, out _length) || _length is < WalRecord.HeaderSize or > MaxSize;
    }

    private bool Finish(out WalRecord record)
    {
        var bytes = _record.WrittenSpan[.._length];
        record = new(_start, Next, bytes, layout.Major);
        var checksum = ~Crc(Crc(uint.MaxValue, bytes[WalRecord.HeaderSize..]), bytes[..WalRecord.ChecksumOffset]);
        IsInvalid = checksum != record.Checksum || record.Previous != (_previous ?? record.Previous);
        _previous = _start;
        _length = 0;
        return !IsInvalid;
    }
}

internal sealed record WalLayout(int Major, long SegmentSize, int PageSize)
{
    public int HeaderSizeAt(long page) => page % SegmentSize == 0 ? 40 : 24;

    /// <summary>The server's position for the next record is behind the header of a page that may not exist yet.</summary>
    public long BeforeHeader(long position)
    {
        var page = position - (position % PageSize);
        return position - page <= HeaderSizeAt(page) ? page : position;
    }

    public long SegmentEnd(long position) => position - (position % SegmentSize) + SegmentSize;
}
