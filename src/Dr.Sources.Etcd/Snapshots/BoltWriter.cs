using System.Buffers;
using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Dr.Sources.Etcd.Snapshots;

/// <summary>Writes a new bolt file from sorted records, followed by the SHA-256 that etcd appends to a snapshot.</summary>
/// <param name="file">Empty, seekable and readable.</param>
internal sealed class BoltWriter(Stream file)
{
    private const int PageSize = 4096;
    private const int ElementSize = 16;
    private const ushort Branch = 0x01;
    private const ushort Leaf = 0x02;
    private const ushort FreeList = 0x10;
    private const ulong FreeListPage = 2;

    // A leaf is padded to whole pages, which wastes half a page. bolt splits a large one when it first changes it.
    private const int FullLeaf = 4 * PageSize;
    private const int Fanout = 64;

    private readonly List<(byte[] Key, ulong Page)> _buckets = [];
    private readonly List<(byte[] Key, ulong Page)> _leaves = [];
    private readonly List<(int Key, int Value)> _sizes = [];
    private readonly ArrayBufferWriter<byte> _content = new();
    private byte[] _page = new byte[2 * FullLeaf];
    private ulong _next = FreeListPage + 1;

    /// <summary>Adds a record to the current bucket. Keys must ascend.</summary>
    public void Add(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if ((_sizes.Count * ElementSize) + _content.WrittenCount >= FullLeaf)
        {
            WriteLeaf(areBuckets: false);
        }

        Append(key, value);
    }

    /// <summary>Stores the records since the last call as a bucket. Names must ascend.</summary>
    public void EndBucket(string name)
    {
        WriteLeaf(areBuckets: false);
        var level = _leaves.ToList();
        while (level.Count > 1)
        {
            var children = level;
            // Divided evenly, because bolt requires two children of every branch.
            var branches = (level.Count + Fanout - 1) / Fanout;
            int Bound(int index) => (int)((long)index * children.Count / branches);
            level =
            [
                .. Enumerable.Range(0, branches).Select(index => WriteBranch(children[Bound(index)..Bound(index + 1)])),
            ];
        }

        _buckets.Add((Encoding.UTF8.GetBytes(name), level[0].Page));
        _leaves.Clear();
    }

    public void End()
    {
        var bucket = new byte[16];
        foreach (var (name, root) in _buckets)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(bucket, root);
            Append(name, bucket);
        }

        WriteLeaf(areBuckets: true);
        var start = new byte[3 * PageSize];
        new BoltMeta(PageSize, _leaves[0].Page, _next, 2).Write(start, 0, FreeListPage);
        new BoltMeta(PageSize, _leaves[0].Page, _next, 3).Write(start.AsSpan(PageSize), 1, FreeListPage);
        WriteHeader(start.AsSpan(2 * PageSize, PageSize), FreeListPage, FreeList, 0);
        file.Position = 0;
        file.Write(start);
        file.Position = 0;
        file.Write(SHA256.HashData(file));
        file.Flush();
    }

    private static void WriteHeader(Span<byte> page, ulong id, ushort kind, int count)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(page, id);
        BinaryPrimitives.WriteUInt16LittleEndian(page[8..], kind);
        BinaryPrimitives.WriteUInt16LittleEndian(page[10..], (ushort)count);
        BinaryPrimitives.WriteInt32LittleEndian(page[12..], (page.Length / PageSize) - 1);
    }

    private void Append(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        _sizes.Add((key.Length, value.Length));
        _content.Write(key);
        _content.Write(value);
    }

    private void WriteLeaf(bool areBuckets)
    {
        var page = Begin(Leaf);
        var at = BoltPage.HeaderSize + (_sizes.Count * ElementSize);
        for (var index = 0; index < _sizes.Count; index++)
        {
            var element = BoltPage.HeaderSize + (index * ElementSize);
            BinaryPrimitives.WriteInt32LittleEndian(page[element..], areBuckets ? 1 : 0);
            BinaryPrimitives.WriteInt32LittleEndian(page[(element + 4)..], at - element);
            BinaryPrimitives.WriteInt32LittleEndian(page[(element + 8)..], _sizes[index].Key);
            BinaryPrimitives.WriteInt32LittleEndian(page[(element + 12)..], _sizes[index].Value);
            at += _sizes[index].Key + _sizes[index].Value;
        }

        _leaves.Add(Write(page));
    }

    private (byte[] Key, ulong Page) WriteBranch(List<(byte[] Key, ulong Page)> children)
    {
        children.ForEach(child => Append(child.Key, []));
        var page = Begin(Branch);
        var at = BoltPage.HeaderSize + (children.Count * ElementSize);
        for (var index = 0; index < children.Count; index++)
        {
            var element = BoltPage.HeaderSize + (index * ElementSize);
            BinaryPrimitives.WriteInt32LittleEndian(page[element..], at - element);
            BinaryPrimitives.WriteInt32LittleEndian(page[(element + 4)..], children[index].Key.Length);
            BinaryPrimitives.WriteUInt64LittleEndian(page[(element + 8)..], children[index].Page);
            at += children[index].Key.Length;
        }

        return Write(page);
    }

    /// <summary>The next page with its header and the collected content, but without its elements.</summary>
    private Span<byte> Begin(ushort kind)
    {
        var contentAt = BoltPage.HeaderSize + (_sizes.Count * ElementSize);
        var size = (contentAt + _content.WrittenCount + PageSize - 1) / PageSize * PageSize;
        _page = _page.Length < size ? new byte[size] : _page;
        var page = _page.AsSpan(0, size);
        page.Clear();
        WriteHeader(page, _next, kind, _sizes.Count);
        _content.WrittenSpan.CopyTo(page[contentAt..]);
        return page;
    }

    private (byte[] Key, ulong Page) Write(ReadOnlySpan<byte> page)
    {
        var written = (_content.WrittenSpan[..(_sizes.Count == 0 ? 0 : _sizes[0].Key)].ToArray(), _next);
        if (file.Position == 0)
        {
            file.Write(new byte[(int)_next * PageSize]);
        }

        file.Write(page);
        _next += (ulong)(page.Length / PageSize);
        _sizes.Clear();
        _content.ResetWrittenCount();
        return written;
    }
}
