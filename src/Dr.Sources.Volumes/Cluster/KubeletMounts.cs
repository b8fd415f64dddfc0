using System.Text.RegularExpressions;
using Dr.Infrastructure.Hosts;

namespace Dr.Sources.Volumes.Cluster;

/// <summary>The volumes that a node's kubelet has mounted for pods. They are read from the mount table, so an unmounted directory is never one.</summary>
internal sealed partial class KubeletMounts
{
    private readonly List<Match> _mounts;

    private KubeletMounts(List<Match> mounts) => _mounts = mounts;

    /// <summary>The names of the mounted volumes, which for a claim is that of its PersistentVolume.</summary>
    public IEnumerable<string> Volumes => _mounts.Select(match => match.Groups["volume"].Value);

    /// <param name="directory">The kubelet's <c>--root-dir</c>; null for any.</param>
    /// <exception cref="HostException">The node cannot be reached.</exception>
    public static async Task<KubeletMounts> ReadAsync(
        IHost host,
        string? directory,
        CancellationToken cancellationToken
    )
    {
        var node = await NodeDirectories.ReadAsync(host, [directory ?? "/"], cancellationToken);
        return new([
            .. node
                .Mounts.Where(mount =>
                    NodeDirectories.IsWithin(mount.Point, node.Directories[directory ?? "/"].Resolved)
                )
                .Select(mount => MountPoint().Match(mount.Point))
                .Where(match => match.Success),
        ]);
    }

    /// <summary>Whether a mount point is that of a pod's volume, or of a <c>subPath</c>.</summary>
    public static bool IsOfPod(string point) =>
        MountPoint().IsMatch(point) || point.Contains("/volume-subpaths/", StringComparison.Ordinal);

    /// <param name="volume">The name of the PersistentVolume.</param>
    /// <param name="podUid">Null for any pod.</param>
    /// <returns>Null if it is not mounted.</returns>
    public string? Find(string volume, string? podUid) =>
        _mounts
            .Find(match =>
                match.Groups["volume"].Value == volume && (podUid is null || match.Groups["pod"].Value == podUid)
            )
            ?.Value;

    /// <summary>The directory of each volume that is a directory of the node, or is mounted there.</summary>
    public List<(ClusterVolume Volume, string Directory)> Locate(IEnumerable<ClusterVolume> volumes) =>
        [
            .. from volume in volumes
            let directory = volume.Path ?? Find(volume.Volume, null)
            where directory is not null
            select (volume, directory),
        ];

    [GeneratedRegex("^.*/pods/(?<pod>[^/]+)/volumes/[^/]+/(?<volume>[^/]+)(/mount)?$")]
    private static partial Regex MountPoint();
}
