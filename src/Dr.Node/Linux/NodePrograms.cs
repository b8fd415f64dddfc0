namespace Dr.Node.Linux;

/// <summary>Finds the node's programs. .NET itself would look in the working directory before the PATH.</summary>
internal static class NodePrograms
{
    // RKE2 does not put its container tools on the PATH.
    public static string SearchPath { get; } =
        $"{Environment.GetEnvironmentVariable("PATH") ?? "/usr/bin:/bin"}:/var/lib/rancher/rke2/bin";

    /// <returns>The path of the program.</returns>
    /// <exception cref="FileNotFoundException">It is not installed.</exception>
    public static string Find(string name)
    {
        if (Path.IsPathRooted(name))
        {
            return name;
        }

        var folders = SearchPath.Split(':').Where(Path.IsPathRooted);
        return folders.Select(folder => Path.Combine(folder, name)).FirstOrDefault(File.Exists)
            ?? throw new FileNotFoundException($"{name} is not installed on the node");
    }
}
