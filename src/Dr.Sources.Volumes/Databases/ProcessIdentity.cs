namespace Dr.Sources.Volumes.Databases;

/// <summary>How a program gets the user and the groups of another process. Pure.</summary>
internal static class ProcessIdentity
{
    /// <param name="status">The lines <c>Uid</c>, <c>Gid</c> and <c>Groups</c> of its <c>status</c>, with the node's numbers.</param>
    /// <param name="userMap">Its <c>uid_map</c>; empty if it has no user namespace of its own.</param>
    /// <returns>The options of <c>setpriv</c> and of <c>nsenter</c>; null if a container's program would have the node's root privileges.</returns>
    public static (string Groups, string User)? Of(string status, string userMap, string groupMap, bool isContainer)
    {
        var lines = status.Split('\n').Select(line => Numbers(line.Split(':')[^1])).ToList();
        var (user, group, groups) = (lines[0][1], lines[1][1], lines[2]);
        var others = groups.Length == 0 ? "--clear-groups" : $"--groups={string.Join(',', groups)}";
        return user == 0 && isContainer ? null
            : userMap.Length == 0 ? ($"--regid={group} {others}", $"--setuid={user}")
            : ("", $"--setuid={Inside(user, userMap)} --setgid={Inside(group, groupMap)}");
    }

    private static long Inside(long id, string map) =>
        map.Split('\n')
            .Select(Numbers)
            .Where(range => range is [_, var first, var count] && id >= first && id < first + count)
            .Select(range => id - range[1] + range[0])
            .FirstOrDefault(id);

    private static long[] Numbers(string text) =>
        [
            .. text.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)
                .Select(number => long.Parse(number, provider: null)),
        ];
}
