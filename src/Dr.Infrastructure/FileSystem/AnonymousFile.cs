using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Microsoft.Win32.SafeHandles;

namespace Dr.Infrastructure.FileSystem;

/// <summary>An unlinked temporary file. Nothing is left behind, however the process ends.</summary>
public sealed class AnonymousFile : IDisposable
{
    private static int s_made;
    private readonly FileStream _file;

    private AnonymousFile(FileStream file) => _file = file;

    /// <summary>Readable and writable. Disposing of the stream deletes the file.</summary>
    public Stream Content => _file;

    /// <summary>A path by which this process can reopen the file.</summary>
    public string Path => $"/proc/self/fd/{Handle.DangerousGetHandle()}";

    private SafeFileHandle Handle => _file.SafeFileHandle;

    /// <param name="folder">Selects the disk. Created with owner-only access if missing.</param>
    /// <param name="name">Used only until the file is unlinked, right after its creation.</param>
    /// <exception cref="DrException">The folder cannot be written to.</exception>
    public static AnonymousFile Create(string folder, string name)
    {
        try
        {
            return new AnonymousFile(Open(folder, name));
        }
        catch (Exception exception)
            when (exception is IOException or UnauthorizedAccessException && !FullDisk.Caused(exception))
        {
            // A full disk is not caught: it needs free space, not another folder, and each program reports that itself.
            throw new DrException(
                ErrorCode.Failed,
                $"cannot write to {folder}: {exception.Message}",
                "set `state` in dr.yaml to a writable directory, or remove `state`",
                exception
            );
        }
    }

    public void Dispose() => _file.Dispose();

    private static FileStream Open(string folder, string name)
    {
        Directory.CreateDirectory(folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        // A name is left over only if the process dies between these two calls, and the file is then empty.
        // The counter keeps concurrently created files apart.
        var path = System.IO.Path.Combine(folder, $"{name}-{Interlocked.Increment(ref s_made)}");
        var file = LocalFiles.CreateReadable(path);
        File.Delete(path);
        return file;
    }
}
