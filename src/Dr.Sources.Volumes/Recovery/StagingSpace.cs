using System.Globalization;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.Wording;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Refuses to stage more files on a file system than it can hold while applications write to it.</summary>
internal sealed class StagingSpace
{
    private const long MaxReserve = 1L << 30;

    // Each file wastes a part of its last block. The block size that NFS reports is that of a transfer.
    private const int BytesPerFile = 4096;

    private const string Script = """
        path=$(readlink -m -- "$1")
        until [ -e "$path/" ]; do path=${path%/*}; done
        stat -L --printf '%d ' "$path/" && stat -f -c '%S %b %a %c %d' "$path/"
        """;

    private readonly Dictionary<(string Host, string Device), List<VolumeSnapshot>> _staged = [];

    /// <summary>No application runs yet, so the files may fill a disk as they did before.</summary>
    public bool IsUnused { get; init; }

    /// <exception cref="DrException">It does not fit together with those that were added before.</exception>
    public async Task AddAsync(VolumeSnapshot snapshot, IHost host, string path, CancellationToken cancellationToken)
    {
        var output = await host.RequireAsync(
            $"measure the free space of {path}",
            HostCommand.Shell(Script, path),
            cancellationToken
        );
        var disk = FileSystemSize.Parse(output);
        List<VolumeSnapshot> all = [.. _staged.GetValueOrDefault((host.Name, disk.Device), []), snapshot];
        _staged[(host.Name, disk.Device)] = all;
        if (FindShortage(disk, all.Sum(each => each.Bytes), all.Sum(each => each.Files)) is { } shortage)
        {
            var names = string.Join(", ", all.Select(each => each.Name));
            throw new DrException(
                ErrorCode.Failed,
                $"cannot {(IsUnused ? $"restore {names}" : $"stage {names} beside the present files")}: the file system of {path} on {host.Name} {shortage}",
                IsUnused
                    ? $"mount or enlarge its disk, or change volumes.nodes or volumes.exclude in the inventory; for sparse or compressed files, add `--accept {Codes.Host.DiskSmall}@{host.Name}`"
                    : "enlarge it, or free space there; earlier restores keep old files in PATH.before-RUN or PATH/.dr-before-RUN"
            );
        }
    }

    private string? FindShortage(FileSystemSize disk, long bytes, long files)
    {
        var needed = IsUnused
            ? bytes + (files * BytesPerFile / 2)
            : bytes + (files * BytesPerFile) + (bytes / 10) + (long)Math.Min(disk.Bytes / 20, MaxReserve);
        if (disk.Bytes > 0 && disk.FreeBytes < needed)
        {
            return $"has {HumanText.Size((long)disk.FreeBytes)} free, and needs {HumanText.Size(needed)}";
        }

        var inodes = IsUnused ? files : files + (files / 10);
        return disk.Inodes > 0 && disk.FreeInodes >= 0 && disk.FreeInodes < inodes
            ? $"has {disk.FreeInodes} free inodes, and needs {inodes}"
            : null;
    }

    /// <summary>A file system without a limit reports a total of 0, a free count of -1, or numbers too large for a long.</summary>
    private sealed record FileSystemSize(
        string Device,
        decimal Bytes,
        decimal FreeBytes,
        decimal Inodes,
        decimal FreeInodes
    )
    {
        public static FileSystemSize Parse(string output)
        {
            var words = output.Trim().Split(' ');
            var numbers = Array.ConvertAll(words, word => decimal.Parse(word, CultureInfo.InvariantCulture));
            return new(words[0], numbers[1] * numbers[2], numbers[1] * numbers[3], numbers[4], numbers[5]);
        }
    }
}
