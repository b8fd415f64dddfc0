using System.Buffers.Binary;
using Dr.Node.Linux;
using Dr.Node.Protocol;
using Microsoft.Win32.SafeHandles;

namespace Dr.Node.Wal;

/// <summary>Reads <c>pg_wal</c>. It keeps the newest unread segments open, because a shutdown removes them after the slot has ended.</summary>
internal sealed class WalDirectory(OpenDirectory directory, long timeline, long segmentSize) : IDisposable
{
    /// <summary>A multiple of each size that a page may have.</summary>
    public const int BlockSize = 64 << 10;

    private const int MaxTail = 64 << 20;

    // In the header of a page.
    private const int TimelineOffset = 4;
    private const int AddressOffset = 8;

    private readonly Dictionary<long, SafeFileHandle> _open = [];
    private Dictionary<long, byte[]>? _tail;

    /// <summary>The start of the newest segment that is known to be in use.</summary>
    public long Newest { get; private set; }

    public FileSystemStatus Disk => FileSystemStatus.Of(directory.Handle);

    /// <summary>Opens the segments that the server has started, and closes those that Dr has read.</summary>
    public void Update(WalProgress progress)
    {
        Newest = Math.Max(Newest, SegmentOf(progress.Flushed - 1));
        Hold(Newest);
        while (Hold(Newest + segmentSize) is { } next && AddressIn(next).Position == Newest + segmentSize)
        {
            Newest += segmentSize;
        }

        foreach (var start in _open.Keys.Where(start => start < Newest).ToList())
        {
            if (start < SegmentOf(progress.Read) || start < Newest - MaxTail)
            {
                _open[start].Dispose();
                _open.Remove(start);
            }
        }
    }

    /// <summary>The bytes from a position on, up to the end of its block at most.</summary>
    public ReadOnlyMemory<byte> Read(long ofTimeline, long position, int count)
    {
        var offset = (int)(position % BlockSize);
        count = Math.Min(count, BlockSize - offset);
        if (_tail is not null)
        {
            return ofTimeline == timeline && _tail.TryGetValue(position - offset, out var block)
                ? block.AsMemory(offset, count)
                : default;
        }

        var start = SegmentOf(position);
        var held = ofTimeline == timeline ? _open.GetValueOrDefault(start) : null;
        using var opened = held is null ? TryOpen(NameOf(ofTimeline, start)) ?? FindRecycled(ofTimeline, start) : null;
        var bytes = new byte[count];
        return (held ?? opened) is { } file
            ? bytes.AsMemory(0, RandomAccess.Read(file, bytes, position - start))
            : default;
    }

    /// <summary>Copies what Dr has not read into memory, so that the files can be closed.</summary>
    /// <returns>A position that the WAL reaches.</returns>
    public long KeepTail(long read)
    {
        var tail = new Dictionary<long, byte[]>();
        var position = read - (read % BlockSize);
        var end = Newest;
        while (SegmentOf(position) <= Newest + segmentSize && end != long.MaxValue)
        {
            var block = Read(timeline, position, BlockSize).Span;
            if (block.Length == BlockSize && BinaryPrimitives.ReadInt64LittleEndian(block[AddressOffset..]) == position)
            {
                tail[position] = block.ToArray();
                end = tail.Count < MaxTail / BlockSize ? Math.Max(end, position) : long.MaxValue;
                position += BlockSize;
            }
            else
            {
                position = SegmentOf(position) + segmentSize;
            }
        }

        _tail = tail;
        return end;
    }

    public void Dispose()
    {
        _tail ??= [];
        foreach (var file in _open.Values)
        {
            file.Dispose();
        }

        directory.Dispose();
    }

    private static (long Timeline, long Position) AddressIn(SafeFileHandle file)
    {
        Span<byte> header = stackalloc byte[AddressOffset + sizeof(long)];
        RandomAccess.Read(file, header, 0);
        return (
            BinaryPrimitives.ReadUInt32LittleEndian(header[TimelineOffset..]),
            BinaryPrimitives.ReadInt64LittleEndian(header[AddressOffset..])
        );
    }

    private long SegmentOf(long position) => position - (position % segmentSize);

    private FileName NameOf(long ofTimeline, long start) =>
        new($"{ofTimeline:X8}{start >> 32:X8}{(uint)start / segmentSize:X8}");

    private SafeFileHandle? Hold(long start)
    {
        if (!_open.TryGetValue(start, out var file) && TryOpen(NameOf(timeline, start)) is { } opened)
        {
            _open[start] = file = opened;
        }

        return file;
    }

    // A recycled segment has a later name, and keeps its content until the server gets there.
    private SafeFileHandle? FindRecycled(long ofTimeline, long start)
    {
        using var listed = directory.OpenBelow("");
        foreach (var file in listed.ReadNames().Select(TryOpen).OfType<SafeFileHandle>())
        {
            if (AddressIn(file) == (ofTimeline, start))
            {
                return file;
            }

            file.Dispose();
        }

        return null;
    }

    private SafeFileHandle? TryOpen(FileName name)
    {
        try
        {
            return directory.OpenFile(name);
        }
        catch (RequestFailedException exception) when (exception.Kind == FailureKind.NotFound)
        {
            return null;
        }
    }
}
