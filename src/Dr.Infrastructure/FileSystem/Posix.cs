using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Dr.Infrastructure.FileSystem;

/// <summary>The calls that .NET has no method for. Each returns 0 or the errno.</summary>
internal static partial class Posix
{
    public const int EPERM = 1;
    public const int ENOENT = 2;
    public const int EACCES = 13;
    public const int EEXIST = 17;
    public const int ENOTDIR = 20;
    public const int EINVAL = 22;
    public const int EFBIG = 27;
    public const int ENOSPC = 28;
    public const int EROFS = 30;
    public const int ENOSYS = 38;
    public const int ENOTSUP = 95;
    public const int ESTALE = 116;
    public const int EDQUOT = 122;

    private const int CurrentDirectory = -100;
    private const uint RenameNoReplace = 1;
    private const int CloseOnExec = 0x80000;
    private const int ReadSequentially = 2;
    private const int Forget = 4;
    private const uint OwnerOnly = 0x1C0; // 0700

    // Of struct statx (linux/stat.h), which is the same on all architectures.
    private const int FactsSize = 256;
    private const uint OwnerFacts = 0x8 | 0x10; // STATX_UID | STATX_GID
    private const int UserOffset = 20; // of stx_uid
    private const int GroupOffset = 24; // of stx_gid

    // O_DIRECTORY and O_NOFOLLOW. On arm64, the values of x64 mean O_DIRECT and O_LARGEFILE (asm/fcntl.h).
    private static readonly (int Directory, int NoFollow) s_flags = RuntimeInformation.ProcessArchitecture
        is Architecture.Arm64
            or Architecture.Arm
            or Architecture.Ppc64le
        ? (0x4000, 0x8000)
        : (0x10000, 0x20000);

    public static int RenameNew(string from, string to) =>
        Outcome(RenameAt2(CurrentDirectory, from, CurrentDirectory, to, RenameNoReplace));

    public static int MakeDirectory(string path) => Outcome(MkDir(path, OwnerOnly));

    public static int Link(string from, string to) => Outcome(LinkNative(from, to));

    /// <summary>Opens a file for a sequential read from disk. .NET would take a lock, which conflicts with a writer's lock.</summary>
    public static (SafeFileHandle File, int Errno) OpenForReading(string path)
    {
        var file = OpenNative(path, s_flags.NoFollow | CloseOnExec, 0);
        if (file.IsInvalid)
        {
            var errno = Marshal.GetLastPInvokeError();
            file.Dispose();
            return (file, errno);
        }

        // Drop the cached pages, which would hide damage on the disk. Only pages that were already flushed are dropped.
        _ = Advise(file, 0, 0, Forget);
        _ = Advise(file, 0, 0, ReadSequentially);
        return (file, 0);
    }

    public static int SyncDirectory(string path)
    {
        using var directory = OpenNative(path, s_flags.Directory | CloseOnExec, 0);
        return directory.IsInvalid ? Marshal.GetLastPInvokeError() : Outcome(Sync(directory));
    }

    /// <summary>Null if it cannot be determined.</summary>
    public static (uint User, uint Group)? OwnerOf(string path)
    {
        Span<byte> facts = stackalloc byte[FactsSize];
        return StatX(CurrentDirectory, path, 0, OwnerFacts, ref MemoryMarshal.GetReference(facts)) == 0
            ? (BitConverter.ToUInt32(facts[UserOffset..]), BitConverter.ToUInt32(facts[GroupOffset..]))
            : null;
    }

    /// <summary>Changes the owner of a link itself, not of its target.</summary>
    public static int ChangeOwner(string path, uint user, uint group) => Outcome(ChangeOwnerOfPath(path, user, group));

    public static int ChangeOwner(SafeFileHandle file, uint user, uint group) =>
        Outcome(ChangeOwnerOfFile(file, user, group));

    private static int Outcome(int result) => result == 0 ? 0 : Marshal.GetLastPInvokeError();

    [LibraryImport("libc", EntryPoint = "renameat2", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int RenameAt2(int fromDirectory, string from, int toDirectory, string to, uint flags);

    [LibraryImport("libc", EntryPoint = "link", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int LinkNative(string from, string to);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial SafeFileHandle OpenNative(string path, int flags, uint mode);

    [LibraryImport("libc", EntryPoint = "mkdir", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int MkDir(string path, uint mode);

    [LibraryImport("libc", EntryPoint = "posix_fadvise")]
    private static partial int Advise(SafeFileHandle file, long offset, long count, int advice);

    [LibraryImport("libc", EntryPoint = "statx", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int StatX(int directory, string path, int flags, uint mask, ref byte facts);

    [LibraryImport("libc", EntryPoint = "lchown", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int ChangeOwnerOfPath(string path, uint user, uint group);

    [LibraryImport("libc", EntryPoint = "fchown", SetLastError = true)]
    private static partial int ChangeOwnerOfFile(SafeFileHandle file, uint user, uint group);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int Sync(SafeFileHandle file);
}
