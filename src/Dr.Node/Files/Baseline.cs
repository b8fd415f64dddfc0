using System.IO.Hashing;
using System.Runtime.InteropServices;
using Dr.Node.Linux;

namespace Dr.Node.Files;

/// <summary>The state of a volume before restic has read it: eight bytes for each entry, and no names.</summary>
internal sealed class Baseline
{
    // Further entries count as changed.
    private const int MaxEntries = 1 << 24;

    private readonly List<ulong> _keys = [];
    private bool _isSorted;

    /// <summary>The keys of the entries of which the listing has returned a sample.</summary>
    public HashSet<ulong> Samples { get; } = [];

    public ReadOnlySpan<byte> Bytes => MemoryMarshal.AsBytes(CollectionsMarshal.AsSpan(_keys));

    /// <param name="path">Relative to the volume.</param>
    public static ulong KeyOf(ReadOnlySpan<byte> path, in FileStatus status) =>
        XxHash3.HashToUInt64(path, (long)status.Stamp);

    public void Add(params ReadOnlySpan<ulong> keys)
    {
        _keys.AddRange(keys[..Math.Min(keys.Length, MaxEntries - _keys.Count)]);
        _isSorted = false;
    }

    public bool Contains(ulong key)
    {
        if (!_isSorted)
        {
            _keys.Sort();
            _isSorted = true;
        }

        return _keys.BinarySearch(key) >= 0;
    }
}
