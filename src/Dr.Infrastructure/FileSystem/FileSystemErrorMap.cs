using System.ComponentModel;
using Dr.Stores;

namespace Dr.Infrastructure.FileSystem;

/// <summary>Maps file system errors to <see cref="StoreException"/>.</summary>
internal static class FileSystemErrorMap
{
    public static bool IsFileSystemError(Exception error) => error is IOException or UnauthorizedAccessException;

    /// <param name="attempt">What was attempted, for example <c>write</c>.</param>
    /// <param name="error">An error for which <see cref="IsFileSystemError"/> holds.</param>
    public static StoreException Map(string attempt, string path, Exception error) =>
        error switch
        {
            FileNotFoundException or DirectoryNotFoundException => NotFound(attempt, path, error),
            UnauthorizedAccessException => Denied(attempt, path, error.Message, error),
            _ => Map(attempt, path, error.HResult, error),
        };

    public static StoreException Map(string attempt, string path, int errno, Exception? error = null)
    {
        var reason = error?.Message ?? new Win32Exception(errno).Message;
        return errno switch
        {
            Posix.ENOENT or Posix.ENOTDIR => NotFound(attempt, path, error),
            Posix.EEXIST => new StoreException(
                StoreErrorKind.AlreadyExists,
                $"cannot {attempt} {path}: it exists, and objects are written once",
                "use another key",
                error
            ),
            Posix.ENOSPC or Posix.EDQUOT or Posix.EFBIG => new StoreException(
                StoreErrorKind.Full,
                $"cannot {attempt} {path}: {reason}",
                "free space on the file system of the store, or raise its quota",
                error
            ),
            Posix.EPERM or Posix.EACCES or Posix.EROFS => Denied(attempt, path, reason, error),
            Posix.ESTALE => new StoreException(
                StoreErrorKind.Unavailable,
                $"cannot {attempt} {path}: {reason}",
                "check that the file server is up, and remount the file system",
                error
            ),
            _ => new StoreException(
                StoreErrorKind.Failed,
                $"cannot {attempt} {path}: {reason}",
                "check the kernel log (`dmesg`) for errors on the store's disk",
                error
            ),
        };
    }

    private static StoreException NotFound(string attempt, string path, Exception? error) =>
        new(
            StoreErrorKind.NotFound,
            $"cannot {attempt} {path}: there is no such object",
            "list the store to see which objects it holds",
            error
        );

    private static StoreException Denied(string attempt, string path, string reason, Exception? error) =>
        new(
            StoreErrorKind.Denied,
            $"cannot {attempt} {path}: {reason}",
            "check that the file system is mounted writable and that this user owns the store's directory",
            error
        );
}
