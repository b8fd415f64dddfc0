using System.IO.Hashing;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Dr.Node.Linux;

/// <summary><c>struct statx</c>, which has the same layout on every CPU.</summary>
[StructLayout(LayoutKind.Explicit, Size = 256)]
internal readonly struct FileStatus
{
    private const int TypeMask = 0xF000;
    private const int DirectoryType = 0x4000;
    private const int FileType = 0x8000;
    private const int LinkType = 0xA000;
    private const int SocketType = 0xC000;

    // Flags and fields of statx(2).
    private const int NoFollow = 0x100;
    private const int NoAutomount = 0x800;
    private const int EmptyPath = 0x1000;
    private const int ForceSync = 0x2000;
    private const uint BasicFields = 0x7FF;

    [FieldOffset(16)]
    public readonly uint Links;

    [FieldOffset(20)]
    public readonly uint User;

    [FieldOffset(24)]
    public readonly uint Group;

    [FieldOffset(28)]
    public readonly ushort Mode;

    [FieldOffset(32)]
    public readonly long Inode;

    [FieldOffset(40)]
    public readonly long Size;

    [FieldOffset(48)]
    public readonly long Sectors;

    [FieldOffset(96)]
    public readonly FileTime Changed;

    [FieldOffset(112)]
    public readonly FileTime Modified;

    /// <summary>The device that a special file stands for.</summary>
    [FieldOffset(128)]
    public readonly long SpecialDevice;

    [FieldOffset(136)]
    public readonly long Device;

    /// <summary>The bytes that it takes on its disk.</summary>
    public long Allocated => Sectors * 512;

    public bool IsDirectory => (Mode & TypeMask) == DirectoryType;

    public bool IsRegularFile => (Mode & TypeMask) == FileType;

    public bool IsLink => (Mode & TypeMask) == LinkType;

    public bool IsSocket => (Mode & TypeMask) == SocketType;

    /// <summary>A hash that changes with the file, except for further writes within one <see cref="Tick"/>, or through a mapping.</summary>
    public ulong Stamp
    {
        get
        {
            ReadOnlySpan<long> fields =
            [
                Mode,
                Size,
                Inode,
                Changed.Seconds,
                Changed.Nanoseconds,
                Modified.Seconds,
                Modified.Nanoseconds,
            ];
            return XxHash3.HashToUInt64(MemoryMarshal.AsBytes(fields));
        }
    }

    /// <summary>Like <see cref="Stamp"/>, but it stays the same if a hard link to the file is added or removed.</summary>
    public ulong StampWithoutLinks
    {
        get
        {
            ReadOnlySpan<long> fields = [Mode, Size, Inode, User, Group, Modified.Seconds, Modified.Nanoseconds];
            return XxHash3.HashToUInt64(MemoryMarshal.AsBytes(fields));
        }
    }

    /// <summary>The longest time in which two writes can get the same time. The kernel's clock for files advances at least every 10 ms.</summary>
    public TimeSpan Tick => TimeSpan.FromMilliseconds(Changed.Nanoseconds == 0 ? 1020 : 20);

    /// <param name="isUncached">See <see cref="TryRead"/>.</param>
    /// <exception cref="IOException">The file system does not answer.</exception>
    public static FileStatus Of(SafeFileHandle file, bool isUncached = false) =>
        Libc.Status(file, [0], EmptyPath | (isUncached ? ForceSync : 0), BasicFields, out var status) == 0
            ? status
            : throw Libc.Failure("read the status of a file");

    /// <summary>For an entry of a directory. A link is not followed.</summary>
    /// <param name="isUncached">A network file system asks its server, and so shows the writes of other machines.</param>
    /// <returns>False if it cannot be read; <see cref="Libc.LastError"/> then has the reason.</returns>
    public static bool TryRead(
        SafeFileHandle directory,
        FileName name,
        out FileStatus status,
        bool isUncached = false
    ) =>
        Libc.Status(
            directory,
            name.Terminated,
            NoFollow | NoAutomount | (isUncached ? ForceSync : 0),
            BasicFields,
            out status
        ) == 0;

    public bool IsSameFile(FileStatus other) => Device == other.Device && Inode == other.Inode;
}

/// <summary><c>struct statx_timestamp</c>.</summary>
[StructLayout(LayoutKind.Sequential)]
internal readonly record struct FileTime(long Seconds, uint Nanoseconds);
