using Dr.Node.Linux;

namespace Dr.Node.Processes;

/// <summary>The effective user and the groups of a process, with the node's numbers.</summary>
internal sealed record ProcessIdentity(long User, long Group, IReadOnlyList<long> OtherGroups)
{
    /// <summary>Its <c>uid_map</c> and <c>gid_map</c>; null if it has no user namespace of its own.</summary>
    public (string Users, string Groups)? Maps { get; init; }

    /// <summary>In a user namespace of its own, the groups cannot be set from outside.</summary>
    public IEnumerable<string> SetprivOptions
    {
        get
        {
            var others = OtherGroups.Count == 0 ? "--clear-groups" : $"--groups={string.Join(',', OtherGroups)}";
            return Maps is null ? [$"--regid={Group}", others] : [];
        }
    }

    public IEnumerable<string> NsenterOptions =>
        Maps is var (users, groups)
            ? [$"--setuid={Inside(User, users)}", $"--setgid={Inside(Group, groups)}"]
            : [$"--setuid={User}"];

    /// <param name="folder">Of the process, in <c>/proc</c>.</param>
    public static ProcessIdentity Read(string folder)
    {
        var identity = Parse(File.ReadAllText($"{folder}/status"));
        if (ProcessTable.ReadLink($"{folder}/ns/user") == ProcessTable.ReadLink("/proc/self/ns/user"))
        {
            return identity;
        }

        return identity with
        {
            Maps = (File.ReadAllText($"{folder}/uid_map"), File.ReadAllText($"{folder}/gid_map")),
        };
    }

    public static ProcessIdentity Parse(string status)
    {
        // The lines Uid and Gid have the real id, and then the effective one.
        return new ProcessIdentity(NumbersAfter("Uid:")[1], NumbersAfter("Gid:")[1], NumbersAfter("Groups:"));

        long[] NumbersAfter(string label) =>
            Numbers(status.Split('\n').First(line => line.StartsWith(label, StringComparison.Ordinal))[label.Length..]);
    }

    /// <summary>Whether a process has another root directory than the node.</summary>
    public static bool IsInContainer(string folder)
    {
        using var its = OpenDirectory.Open($"{folder}/root");
        using var own = OpenDirectory.Open("/");
        return !FileStatus.Of(its.Handle).IsSameFile(FileStatus.Of(own.Handle));
    }

    // Each line of a map has the first id inside, the first id outside, and the length of the range.
    private static long Inside(long id, string map)
    {
        foreach (var line in map.Split('\n'))
        {
            if (Numbers(line) is [var inside, var outside, var count] && id >= outside && id < outside + count)
            {
                return id - outside + inside;
            }
        }

        return id;
    }

    private static long[] Numbers(string text) =>
        [.. text.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries).Select(number => long.Parse(number))];
}
