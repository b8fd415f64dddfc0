using Dr.Errors;

namespace Dr.Segments;

/// <summary>
/// The small segments that one command has read from one store, as they are stored. A restore reads the same ones for its plan and for
/// each search, and verifies them each time. Safe for concurrent use.
/// </summary>
/// <param name="file">Empty and temporary. The cache disposes it.</param>
/// <param name="capacity">In bytes.</param>
public sealed class SegmentCache(Stream file, long capacity) : IAsyncDisposable
{
    /// <summary>From this size on, a second request costs less than the bytes.</summary>
    internal const int LargeSegment = 256 << 10;

    // Each has cost that many bytes for nothing but its header.
    private const int MaxLarge = 128;

    private readonly Lock _lock = new();
    private readonly Dictionary<ObjectKey, (long Offset, int Length)> _places = [];
    private long _size;
    private int _large;
    private bool _isClosed;

    /// <summary>Whether the request for a header should try to read the whole segment.</summary>
    internal bool IsFilling => !_isClosed && _large < MaxLarge;

    public ValueTask DisposeAsync() => file.DisposeAsync();

    /// <param name="start">The whole segment, or at least <see cref="LargeSegment"/> bytes of it.</param>
    internal void Add(ObjectKey key, ReadOnlySpan<byte> start)
    {
        lock (_lock)
        {
            if (start.Length >= LargeSegment)
            {
                _large++;
                return;
            }

            _isClosed |= _size + start.Length > capacity;
            if (!_isClosed && !_places.ContainsKey(key))
            {
                Append(key, start);
            }
        }
    }

    /// <returns>Null if it is not here.</returns>
    internal Stream? Open(ObjectKey key, long offset)
    {
        lock (_lock)
        {
            if (!_places.TryGetValue(key, out var place))
            {
                return null;
            }

            var content = new byte[place.Length];
            file.Position = place.Offset;
            file.ReadExactly(content);
            return new MemoryStream(content) { Position = offset };
        }
    }

    private void Append(ObjectKey key, ReadOnlySpan<byte> content)
    {
        try
        {
            file.Position = _size;
            file.Write(content);
            file.Flush();
            _places[key] = (_size, content.Length);
            _size += content.Length;
        }
        catch (Exception exception) when (exception is IOException or DrException)
        {
            // The disk is full or read-only, and the store still has everything.
            _isClosed = true;
            _places.Clear();
        }
    }
}
