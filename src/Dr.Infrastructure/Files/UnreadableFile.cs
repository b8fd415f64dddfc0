namespace Dr.Infrastructure.Files;

/// <summary>Describes why a file cannot be read.</summary>
public static class UnreadableFile
{
    public static string Why(Exception exception, string path) =>
        exception switch
        {
            // .NET reports a folder as access denied.
            _ when Directory.Exists(path) => "it is a folder",
            FileNotFoundException or DirectoryNotFoundException => "there is no such file",
            UnauthorizedAccessException => "permission denied",
            _ => exception.Message,
        };
}
