namespace Dr.Testing.Servers;

/// <summary>The folder where <c>eng/</c> caches files that are slow to build: <c>$DR_CACHE</c>, or <c>~/.cache/dr</c> by default.</summary>
public static class TestCache
{
    public static string Folder { get; } =
        Environment.GetEnvironmentVariable("DR_CACHE") is { Length: > 0 } folder
            ? folder
            : Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".cache", "dr");

    /// <summary>A file in the cache. If it is missing, the error names the script that creates it.</summary>
    public static string Require(string relativePath, string madeBy)
    {
        var path = Path.Combine(Folder, relativePath);
        return File.Exists(path)
            ? path
            : throw new FileNotFoundException($"{path} is missing from the test cache. hint: run {madeBy}", path);
    }
}
