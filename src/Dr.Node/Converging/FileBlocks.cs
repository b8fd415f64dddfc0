using System.IO.Hashing;
using System.Runtime.InteropServices;
using Dr.Node.Linux;
using Microsoft.Win32.SafeHandles;

namespace Dr.Node.Converging;

/// <summary>Reads files in blocks of a fixed size. For one thread.</summary>
internal static class FileBlocks
{
    public const int Size = 128 << 10;

    // SEEK_DATA of lseek(2).
    private const int NextData = 3;

    private static readonly byte[] s_buffer = new byte[Size];

    /// <returns>Valid until the next call. It is shorter at <paramref name="end"/>, and at the end of the file.</returns>
    public static ReadOnlySpan<byte> Read(SafeFileHandle file, long position, long end)
    {
        var block = s_buffer.AsSpan(0, (int)Math.Min(Size, end - position));
        var filled = 0;
        while (
            filled < block.Length && RandomAccess.Read(file, block[filled..], position + filled) is > 0 and var count
        )
        {
            filled += count;
        }

        return block[..filled];
    }

    /// <summary>A write changes a file's times before its data. This call takes the inode's lock, which a read on ext4 or btrfs does not.</summary>
    public static void WaitForRunningWrite(SafeFileHandle file) => _ = Libc.Seek(file, 0, NextData);

    public static string DigestOf(List<UInt128> hashes) =>
        Convert.ToHexStringLower(XxHash128.Hash(MemoryMarshal.AsBytes(CollectionsMarshal.AsSpan(hashes))));
}
