using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Dr.Infrastructure.Hosts;

/// <summary>File operations that .NET does not provide.</summary>
public static partial class LocalFiles
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>A new file that only its owner can read. It replaces any file of that name.</summary>
    public static FileStream Create(string path) =>
        Create(
            path,
            new()
            {
                Access = FileAccess.Write,
                BufferSize = 0,
                Options = FileOptions.Asynchronous,
            }
        );

    /// <summary>As <see cref="Create(string)"/>, but buffered and also readable.</summary>
    public static FileStream CreateReadable(string path) =>
        Create(
            path,
            new()
            {
                Access = FileAccess.ReadWrite,
                Share = FileShare.ReadWrite,
                BufferSize = 128 << 10,
            }
        );

    /// <summary>Makes the names in a folder survive a power cut.</summary>
    public static void SyncFolder(string folder)
    {
        using var handle = OpenFolder(folder, 0);
        if (handle.IsInvalid || SyncAll(handle) != 0)
        {
            throw new IOException($"cannot sync {folder}: {Marshal.GetLastPInvokeErrorMessage()}");
        }
    }

    public static IReadOnlyList<TimeSpan> MeasureSync(
        string path,
        SyncMeasurement measurement,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        var times = new List<TimeSpan>(measurement.Writes);
        var block = new byte[SyncMeasurement.BlockSize];
        using var file = Create(path);
        var startedAt = clock.GetTimestamp();
        while (times.Count < measurement.Writes && clock.GetElapsedTime(startedAt) < measurement.Budget)
        {
            cancellationToken.ThrowIfCancellationRequested();
            RandomAccess.Write(file.SafeFileHandle, block, (long)times.Count * block.Length);
            var written = clock.GetTimestamp();
            if (SyncData(file.SafeFileHandle) != 0)
            {
                throw new IOException($"cannot sync {path}: {Marshal.GetLastPInvokeErrorMessage()}");
            }

            times.Add(clock.GetElapsedTime(written));
        }

        return times;
    }

    // FileMode.Create truncates even a new file. ext4 and XFS then write all of it to disk when it is closed, which takes a second
    // for each GiB, although most of these files are temporary.
    private static FileStream Create(string path, FileStreamOptions options)
    {
        File.Delete(path);
        (options.Mode, options.UnixCreateMode) = (FileMode.CreateNew, OwnerOnly);
        return new FileStream(path, options);
    }

    [LibraryImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial int SyncData(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial int SyncAll(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial SafeFileHandle OpenFolder(string path, int flags);
}
