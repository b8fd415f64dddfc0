using System.Runtime.InteropServices;
using Dr.Node.Protocol;
using Microsoft.Win32.SafeHandles;

namespace Dr.Node.Linux;

/// <summary>The calls of the C library that .NET lacks. Names are bytes that end with a zero, because they need not be valid UTF-8.</summary>
internal static partial class Libc
{
    // Values of errno.
    public const int NotPermitted = 1;
    public const int NoEntry = 2;
    public const int Interrupted = 4;
    public const int WouldBlock = 11;
    public const int AccessDenied = 13;
    public const int NotDirectory = 20;
    public const int NoSpace = 28;
    public const int StaleHandle = 116;

    // Signals.
    public const int Kill = 9;
    public const int Terminate = 15;

    // Flags of open(2).
    public const int NonBlocking = 0x800;
    public const int CloseOnExec = 0x80000;
    public const int OnlyPath = 0x200000;

    // AT_REMOVEDIR of unlinkat(2).
    public const int RemoveDirectory = 0x200;

    // LOCK_EX and LOCK_NB of flock(2).
    public const int TryExclusive = 2 | 4;

    public static readonly bool IsArm64 = RuntimeInformation.ProcessArchitecture == Architecture.Arm64;
    public static readonly int OnlyDirectory = IsArm64 ? 0x4000 : 0x10000;
    public static readonly int Direct = IsArm64 ? 0x10000 : 0x4000;
    public static readonly int NoFollow = IsArm64 ? 0x8000 : 0x20000;

    public static int LastError => Marshal.GetLastPInvokeError();

    /// <summary>The exception for the last call that has failed.</summary>
    public static RequestFailedException Failure(string attempt)
    {
        var error = LastError;
        var kind = error switch
        {
            NoEntry or NotDirectory or StaleHandle => FailureKind.NotFound,
            AccessDenied or NotPermitted => FailureKind.AccessDenied,
            NoSpace => FailureKind.NoSpace,
            _ => FailureKind.Other,
        };
        return new RequestFailedException(kind, $"cannot {attempt}: {Marshal.GetPInvokeErrorMessage(error)}");
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "openat", SetLastError = true)]
    public static partial int OpenAt(SafeFileHandle directory, ReadOnlySpan<byte> name, int flags);

    [LibraryImport("libc", EntryPoint = "getdents64", SetLastError = true)]
    public static partial nint ReadDirectory(SafeFileHandle directory, Span<byte> buffer, nint size);

    [LibraryImport("libc", EntryPoint = "statx", SetLastError = true)]
    public static partial int Status(
        SafeFileHandle directory,
        ReadOnlySpan<byte> name,
        int flags,
        uint fields,
        out FileStatus status
    );

    [LibraryImport("libc", EntryPoint = "fstatfs", SetLastError = true)]
    public static partial int FileSystemStatus(SafeFileHandle file, out FileSystemStatus status);

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    public static partial int Lock(SafeFileHandle file, int command, in LockedRange range);

    [LibraryImport("libc", EntryPoint = "flock", SetLastError = true)]
    public static partial int LockFile(SafeFileHandle file, int operation);

    [LibraryImport("libc", EntryPoint = "mkdirat", SetLastError = true)]
    public static partial int CreateDirectoryAt(SafeFileHandle directory, ReadOnlySpan<byte> name, UnixFileMode mode);

    [LibraryImport("libc", EntryPoint = "unlinkat", SetLastError = true)]
    public static partial int RemoveAt(SafeFileHandle directory, ReadOnlySpan<byte> name, int flags);

    [LibraryImport("libc", EntryPoint = "fchown", SetLastError = true)]
    public static partial int ChangeOwner(SafeFileHandle file, uint user, uint group);

    [LibraryImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    public static partial int SyncData(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "lseek", SetLastError = true)]
    public static partial long Seek(SafeFileHandle file, long offset, int origin);

    [LibraryImport("libc", EntryPoint = "read", SetLastError = true)]
    public static partial nint Read(SafeFileHandle file, Span<byte> buffer, nint size);

    [LibraryImport("libc", EntryPoint = "readlink", SetLastError = true)]
    public static partial nint ReadLink(ReadOnlySpan<byte> path, Span<byte> buffer, nint size);

    [LibraryImport("libc", EntryPoint = "llistxattr", SetLastError = true)]
    public static partial nint ListAttributes(ReadOnlySpan<byte> path, Span<byte> buffer, nint size);

    [LibraryImport("libc", EntryPoint = "lgetxattr", SetLastError = true)]
    public static partial nint ReadAttribute(
        ReadOnlySpan<byte> path,
        ReadOnlySpan<byte> name,
        Span<byte> buffer,
        nint size
    );

    [LibraryImport("libc", EntryPoint = "inotify_init1", SetLastError = true)]
    public static partial int CreateEventQueue(int flags);

    [LibraryImport(
        "libc",
        EntryPoint = "inotify_add_watch",
        SetLastError = true,
        StringMarshalling = StringMarshalling.Utf8
    )]
    public static partial int AddWatch(SafeFileHandle queue, string path, uint events);

    [LibraryImport("libc", EntryPoint = "inotify_rm_watch")]
    public static partial int RemoveWatch(SafeFileHandle queue, int watch);

    [LibraryImport("libc", EntryPoint = "fnmatch")]
    public static partial int Match(ReadOnlySpan<byte> pattern, ReadOnlySpan<byte> name, int flags);

    [LibraryImport("libc", EntryPoint = "kill", SetLastError = true)]
    public static partial int Signal(int process, int signal);

    [LibraryImport("libc", EntryPoint = "setsid", SetLastError = true)]
    public static partial int StartSession();

    [LibraryImport("libc", EntryPoint = "setpriority", SetLastError = true)]
    public static partial int SetPriority(int kind, int who, int nice);

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true)]
    public static partial long Call(long number, nint first, nint second, nint third);
}

/// <summary><c>struct flock</c> of 64-bit Linux. Its other fields are zero, which means a read lock at an absolute position.</summary>
[StructLayout(LayoutKind.Explicit, Size = 32)]
internal readonly struct LockedRange(long start, long length)
{
    [FieldOffset(8)]
    public readonly long Start = start;

    [FieldOffset(16)]
    public readonly long Length = length;
}
