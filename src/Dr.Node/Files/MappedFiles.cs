using Dr.Node.Linux;
using Dr.Node.Protocol;

namespace Dr.Node.Files;

/// <summary>
/// The files that processes can write through a shared memory mapping. Only the first write to a clean page changes a file's times, and
/// none causes an event.
/// </summary>
internal sealed class MappedFiles
{
    // Without their devices, which differ between the two interfaces on btrfs. Another file of the same number only gets more checks.
    private readonly HashSet<long> _inodes = [];

    public bool IsEmpty => _inodes.Count == 0;

    public static MappedFiles Read()
    {
        var files = new MappedFiles();
        files.AddCurrent();
        return files;
    }

    public bool Contains(long inode) => _inodes.Contains(inode);

    public void AddCurrent()
    {
        foreach (var folder in Directory.GetDirectories("/proc"))
        {
            if (int.TryParse(Path.GetFileName(folder), out _))
            {
                AddOf(folder);
            }
        }
    }

    /// <summary>Writes the dirty pages of a mapped file to its disk, so that the next write changes its times.</summary>
    /// <returns>False if it may have changes that <paramref name="status"/> does not show.</returns>
    public bool Flush(OpenDirectory parent, FileName name, in FileStatus status)
    {
        if (!status.IsRegularFile || !Contains(status.Inode))
        {
            return true;
        }

        try
        {
            // NFS and ZFS change the times only now, and a file system in memory has no clean pages.
            using var file = parent.OpenFile(name);
            return !FileSystemStatus.Of(file).IsMemory
                && Libc.SyncData(file) == 0
                && FileStatus.Of(file).Stamp == status.Stamp;
        }
        catch (RequestFailedException)
        {
            return false;
        }
    }

    private void AddOf(string process)
    {
        try
        {
            // The fields are the addresses, the permissions, the offset, the device, the inode and the path.
            foreach (var line in File.ReadLines($"{process}/maps"))
            {
                if (
                    line.AsSpan(line.IndexOf(' ') + 1) is [_, 'w', _, 's', ..]
                    && line.Split(' ', 6) is [_, _, _, _, var number, var path]
                    && !path.EndsWith(" (deleted)", StringComparison.Ordinal)
                    && ulong.TryParse(number, out var inode)
                )
                {
                    _inodes.Add((long)inode);
                }
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The process has ended, or Dr is not root.
        }
    }
}
