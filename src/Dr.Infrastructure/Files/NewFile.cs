using Dr.Errors;

namespace Dr.Infrastructure.Files;

/// <summary>Writes a file for the user to edit. Never overwrites a file that has content.</summary>
public static class NewFile
{
    // A larger file is assumed not to be blank, and is not read.
    private const int MaxBlankLength = 4096;

    private const UnixFileMode Read = UnixFileMode.UserRead | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    private const UnixFileMode Pass = UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    /// <summary>Whether the file exists and is blank, as after <c>touch</c> or <c>echo</c>.</summary>
    public static bool IsBlank(string path)
    {
        try
        {
            return new FileInfo(path) is { Exists: true, Length: <= MaxBlankLength } file
                && (file.Length == 0 || string.IsNullOrWhiteSpace(File.ReadAllText(path)));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The next read or write reports the error.
            return false;
        }
    }

    /// <summary>Writes a world-readable file, because the service runs as a different user than the installer.</summary>
    /// <exception cref="DrException">It exists, or cannot be written (<see cref="ErrorCode.Usage"/>).</exception>
    public static void Write(string path, string text)
    {
        if (Path.Exists(path) && !IsBlank(path))
        {
            throw new DrException(
                ErrorCode.Usage,
                $"will not overwrite {path}",
                "use the existing file, or choose another with --to FILE"
            );
        }

        try
        {
            var folder = Path.GetDirectoryName(path)!;
            if (!Directory.Exists(folder))
            {
                Directory.CreateDirectory(folder);
                Allow(folder, Read | Pass);
            }

            File.WriteAllText(path, text);
            Allow(path, Read);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"cannot write {path}: {exception.Message}",
                "choose a file in a writable folder with --to FILE, or run this as root",
                exception
            );
        }
    }

    // On hardened machines, root's umask removes these bits. Skip chmod if they are set, since some file systems have fixed modes.
    private static void Allow(string path, UnixFileMode wanted)
    {
        var mode = File.GetUnixFileMode(path);
        if ((mode & wanted) != wanted)
        {
            File.SetUnixFileMode(path, mode | wanted);
        }
    }
}
