using Dr.Errors;

namespace Dr.Infrastructure.Files;

/// <summary>Reads a file that holds keys.</summary>
public static class KeyFile
{
    /// <param name="what">For messages, with its article.</param>
    /// <param name="missing">The hint if the file does not exist.</param>
    public static string ReadText(string what, string path, string missing)
    {
        try
        {
            return File.ReadAllText(path);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new KeyException(
                $"cannot read {what} {path}: {UnreadableFile.Why(exception, path)}",
                Hint(exception, path, missing),
                exception
            );
        }
    }

    /// <summary>A service sees only the secrets that its service manager passes to it, even if the file exists for the user.</summary>
    /// <param name="otherwise">The hint for any other file.</param>
    public static string HintForMissing(string path, string otherwise) =>
        SecretReference.IsHandedOver(path)
            ? $"pass it to the service: add `LoadCredential={Path.GetFileName(path)}:{path}` to its unit (`systemctl edit dr-service`), or {Path.GetFileName(path)} to the Secret of its pod; then restart it"
            : otherwise;

    private static string Hint(Exception exception, string path, string missing) =>
        exception switch
        {
            FileNotFoundException => HintForMissing(path, missing),
            UnauthorizedAccessException when !Directory.Exists(path) =>
                "run the command as root, prefixed with `as-dr-service` if that is installed; or `chown` the file to the current user",
            _ => missing,
        };
}
