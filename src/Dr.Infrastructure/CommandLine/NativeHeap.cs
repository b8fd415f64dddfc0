using System.Runtime.InteropServices;

namespace Dr.Infrastructure.CommandLine;

/// <summary>The memory used by native libraries: zstd, SQLite, libsodium, OpenSSL.</summary>
public static partial class NativeHeap
{
    // M_ARENA_MAX of mallopt(3)
    private const int MaxHeaps = -8;

    /// <summary>
    /// Limits malloc to two arenas. By default glibc creates eight per CPU and keeps the peak usage of each:
    /// after 300 nightly runs, the service used 25 MiB more.
    /// </summary>
    public static void Share()
    {
        try
        {
            // A failure is harmless.
            _ = Configure(MaxHeaps, 2);
        }
        catch (EntryPointNotFoundException)
        {
            // C libraries other than glibc have only one heap.
        }
    }

    [LibraryImport("libc", EntryPoint = "mallopt")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial int Configure(int option, int value);
}
