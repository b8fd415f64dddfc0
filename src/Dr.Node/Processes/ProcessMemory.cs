namespace Dr.Node.Processes;

/// <summary>Finds how much more memory a process can use. Cached files count as free, because the kernel drops them first.</summary>
internal static class ProcessMemory
{
    private const string Root = "/sys/fs/cgroup";

    /// <param name="folder">Of the process, in <c>/proc</c>.</param>
    public static long ReadAvailable(string folder)
    {
        var ofGroups = File.ReadAllLines($"{folder}/cgroup")
            .SelectMany(line =>
                line.Split(':', 3) switch
                {
                    [_, "memory", var group] => ReadGroups(
                        $"{Root}/memory",
                        group,
                        "memory.limit_in_bytes",
                        ["total_rss", "total_shmem"]
                    ),
                    [_, "", var group] => ReadGroups(Root, group, "memory.max", ["anon", "shmem"]),
                    _ => [],
                }
            );
        return ofGroups.Append(Sum("/proc/meminfo", ["MemAvailable:"]) * 1024).Min();
    }

    /// <summary>What is left of each limit of a group and its parents.</summary>
    private static IEnumerable<long> ReadGroups(string root, string innermost, string limitFile, string[] counters)
    {
        for (var group = innermost; group is not null; group = Path.GetDirectoryName(group))
        {
            var file = $"{root}{group}/{limitFile}";
            if (File.Exists(file) && long.TryParse(File.ReadAllText(file), out var limit))
            {
                yield return Math.Max(0, limit - Sum($"{root}{group}/memory.stat", counters));
            }
        }
    }

    private static long Sum(string file, string[] counters) =>
        File.ReadLines(file)
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Sum(words => words is [var name, var value, ..] && counters.Contains(name) ? long.Parse(value) : 0);
}
