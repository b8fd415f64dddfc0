using System.Text;
using System.Text.RegularExpressions;
using Dr.Infrastructure.Hosts;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Cluster;

/// <summary>Where some directories really are on one node.</summary>
/// <param name="Directories">By the path that was asked for.</param>
/// <param name="Mounts">In the order in which they were mounted.</param>
internal sealed partial record NodeDirectories(
    IReadOnlyDictionary<string, NodeDirectory> Directories,
    IReadOnlyList<NodeMount> Mounts
)
{
    // Device numbers differ between the clients of a network file system. Inode numbers and birth times do not.
    private const string Script = """
        for path in "$@"; do
          printf '%s' "$(readlink -m -- "$path")" | base64 -w 0
          printf ' %s\n' "$(TZ=UTC stat -L -c '%i %w' -- "$path" 2>/dev/null)"
        done
        cut -d ' ' -f 3-5 /proc/self/mountinfo
        """;

    /// <exception cref="HostException">The node cannot be reached.</exception>
    public static async Task<NodeDirectories> ReadAsync(
        IHost host,
        IEnumerable<string> paths,
        CancellationToken cancellationToken
    )
    {
        var wanted = paths.Distinct().ToList();
        var output = await host.RequireAsync(
            "list the mounts",
            HostCommand.Shell(Script, wanted) with
            {
                OutputLimit = 16 << 20,
            },
            cancellationToken
        );
        var lines = output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return new NodeDirectories(
            wanted
                .Zip(lines.Select(line => line.Split(' ', 2)))
                .ToDictionary(
                    pair => pair.First,
                    pair => new NodeDirectory(
                        Encoding.UTF8.GetString(Convert.FromBase64String(pair.Second[0])),
                        pair.Second[1]
                    )
                ),
            [.. lines.Skip(wanted.Count).Select(ParseMount)]
        );
    }

    /// <param name="line">Fields 3 to 5 of a line of <c>mountinfo</c>.</param>
    public static NodeMount ParseMount(string line)
    {
        var fields = line.Split(' ');
        return new NodeMount(Unescape(fields[2]), fields[0] + Unescape(fields[1]).TrimEnd('/'));
    }

    /// <summary>Whether a path is that directory or is inside it.</summary>
    public static bool IsWithin(string path, string directory) =>
        $"{path}/".StartsWith($"{directory.TrimEnd('/')}/", StringComparison.Ordinal);

    public static bool Overlap(string path, string other) => IsWithin(path, other) || IsWithin(other, path);

    /// <inheritdoc cref="VolumeSnapshot.Mounts"/>
    public IReadOnlyList<string> MountsOf(string path) =>
        [
            .. Mounts
                .Select(mount => mount.Point)
                .Where(point => point != "/" && Overlap(point, Directories[path].Resolved))
                .Distinct(),
        ];

    /// <summary>The device of a directory and its path there, which all bind mounts of it share.</summary>
    public string LocationOf(string path) => LocationIn(Mounts, Directories[path].Resolved);

    /// <summary>The path of a location relative to a directory, also below a mount inside it; null if it is elsewhere.</summary>
    public string? PathWithin(string directory, string location)
    {
        var root = Directories[directory].Resolved;
        return (
            from point in Mounts.Select(mount => mount.Point).Where(point => IsWithin(point, root)).Prepend(root)
            let start = LocationIn(Mounts, point)
            where IsWithin(location, start)
            select (point[root.Length..] + location[start.Length..]).Trim('/')
        ).FirstOrDefault();
    }

    /// <summary>As <see cref="LocationOf"/>, for a path without links in any mount namespace.</summary>
    public static string LocationIn(IEnumerable<NodeMount> mounts, string resolved)
    {
        var mount = mounts
            .Where(mount => IsWithin(resolved, mount.Point))
            .OrderBy(mount => mount.Point.Length)
            .LastOrDefault();
        return mount is null ? resolved : mount.Location + resolved[mount.Point.TrimEnd('/').Length..];
    }

    private static string Unescape(string field) =>
        OctalEscape().Replace(field, match => $"{(char)Convert.ToInt32(match.Value[1..], 8)}");

    [GeneratedRegex(@"\\[0-7]{3}")]
    private static partial Regex OctalEscape();
}

/// <param name="Resolved">Its path without symbolic links.</param>
/// <param name="Id">Its inode number and birth time; empty if it does not exist.</param>
internal sealed record NodeDirectory(string Resolved, string Id);

/// <param name="Location">The device, followed by the directory of it that is mounted.</param>
internal sealed record NodeMount(string Point, string Location);
