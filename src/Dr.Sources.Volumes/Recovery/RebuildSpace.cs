using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Refuses more files than the disks of a rebuild can hold. No application runs yet, so they may fill a disk as they did before.</summary>
internal sealed class RebuildSpace
{
    private const string Script = """
        path=$(readlink -m -- "$1")
        until [ -e "$path/" ]; do path=${path%/*}; done
        stat -L --printf '%d ' "$path/" && stat -f -c '%S %b %a %c %d' "$path/"
        """;

    private readonly Dictionary<(string Host, string Device), List<VolumeSnapshot>> _added = [];

    /// <exception cref="DrException">It does not fit together with those that were added before.</exception>
    public async Task AddAsync(VolumeSnapshot snapshot, IHost host, string path, CancellationToken cancellationToken)
    {
        var output = await host.RequireAsync(
            $"measure the free space of {path}",
            HostCommand.Shell(Script, path),
            cancellationToken
        );
        var disk = DiskSpace.Parse(output.Trim().Split(' '));
        List<VolumeSnapshot> all = [.. _added.GetValueOrDefault((host.Name, disk.Device), []), snapshot];
        _added[(host.Name, disk.Device)] = all;
        if (disk.FindShortage(all.Sum(each => each.Bytes), all.Sum(each => each.Files)) is { } shortage)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"cannot restore {string.Join(", ", all.Select(each => each.Name))}: the file system of {path} on {host.Name} {shortage}",
                $"mount or enlarge its disk, or change volumes.nodes or volumes.exclude in the inventory; for sparse or compressed files, add `--accept {Codes.Host.DiskSmall}@{host.Name}`"
            );
        }
    }
}
