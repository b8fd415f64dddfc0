using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Dr.Node.Linux;

/// <summary><c>struct statfs</c> of 64-bit Linux.</summary>
[StructLayout(LayoutKind.Explicit, Size = 120)]
internal readonly struct FileSystemStatus
{
    private const long Tmpfs = 0x01021994;
    private const long Ext4 = 0xEF53;
    private const long Xfs = 0x58465342;
    private const long Btrfs = 0x9123683E;
    private const long Zfs = 0x2FC12FC1;

    [FieldOffset(0)]
    public readonly long Type;

    [FieldOffset(16)]
    public readonly long Blocks;

    [FieldOffset(32)]
    public readonly long AvailableBlocks;

    [FieldOffset(72)]
    public readonly long BlockSize;

    public long Free => AvailableBlocks * BlockSize;

    public bool IsMemory => Type == Tmpfs;

    /// <summary>Whether it is known that only this kernel writes to it.</summary>
    public bool IsLocal => Type is Tmpfs or Ext4 or Xfs or Btrfs or Zfs;

    /// <exception cref="IOException">The file system does not answer.</exception>
    public static FileSystemStatus Of(SafeFileHandle file) =>
        Libc.FileSystemStatus(file, out var status) == 0
            ? status
            : throw Libc.Failure("read the status of a file system");
}
