using System.Text;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Nodes;
using Dr.Node.Linux;
using Dr.Node.Protocol;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Cluster;

/// <summary>Where some directories really are on one node.</summary>
/// <param name="Directories">By the path that was asked for.</param>
/// <param name="Mounts">In the order in which they were mounted.</param>
internal sealed record NodeDirectories(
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
        cut -d ' ' -f 1-5 /proc/self/mountinfo
        """;

    // Only a mount that hangs takes this long.
    private static readonly TimeSpan s_resolving = TimeSpan.FromSeconds(10);

    /// <summary>Needs only a shell. If one path is on a mount that hangs, it fails for all.</summary>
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
            [.. lines.Skip(wanted.Count).Select(MountTable.Parse).Select(NodeMount.Of)]
        );
    }

    /// <summary>As <see cref="ReadAsync"/>, without the ids. A path that is missing, or is on a mount that hangs, is taken as it is.</summary>
    /// <exception cref="HostException">The node cannot be reached.</exception>
    public static async Task<NodeDirectories> ResolveAsync(
        NodeProgram node,
        IEnumerable<string> paths,
        CancellationToken cancellationToken
    )
    {
        var wanted = paths.Distinct().ToList();
        var resolved = await node.RequestAsync(new ResolvePaths(wanted, s_resolving), cancellationToken);
        return new NodeDirectories(
            wanted.ToDictionary(
                path => path,
                path => new NodeDirectory(resolved.Paths.GetValueOrDefault(path)?.Path ?? path, Id: "")
            ),
            [.. resolved.Mounts.Select(NodeMount.Of)]
        );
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
}

/// <param name="Resolved">Its path without symbolic links.</param>
/// <param name="Id">Its inode number and birth time; empty if it does not exist.</param>
internal sealed record NodeDirectory(string Resolved, string Id);

/// <param name="Location">The device, followed by the directory of it that is mounted.</param>
internal sealed record NodeMount(string Point, string Location)
{
    public static NodeMount Of(MountEntry entry) => new(entry.Point, entry.Device + entry.Root.TrimEnd('/'));
}
