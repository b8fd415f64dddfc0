using Dr.Node.Linux;
using Dr.Node.Protocol;

namespace Dr.Node.Files;

/// <summary>
/// The files that processes can write through a shared memory mapping. Only the first write to a clean page changes a file's times, and
/// none causes an event. An asynchronous direct write is similar: it has no event, and its data may arrive long after its time.
/// </summary>
internal sealed class MappedFiles
{
    // Without their devices, which differ between the two interfaces on btrfs. Another file of the same number only gets more checks.
    private readonly HashSet<long> _inodes = [];
    private readonly HashSet<long> _direct = [];

    public bool IsEmpty => _inodes.Count == 0;

    public static MappedFiles Read()
    {
        var files = new MappedFiles();
        files.AddCurrent();
        return files;
    }

    /// <summary>Whether only the content of a file shows all its changes.</summary>
    public bool Contains(long inode) => _inodes.Contains(inode) || _direct.Contains(inode);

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
        if (!status.IsRegularFile || !_inodes.Contains(status.Inode))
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

    /// <returns>None if the process has ended or closed the file, or if Dr is not root.</returns>
    private static string[] TryRead(Func<string, string[]> read, string path)
    {
        try
        {
            return read(path);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    private void AddOf(string process)
    {
        var isAsynchronous = false;
        // The fields are the addresses, the permissions, the offset, the device, the inode and the path.
        foreach (var line in TryRead(File.ReadAllLines, $"{process}/maps"))
        {
            if (
                line.AsSpan(line.IndexOf(' ') + 1) is not [_, 'w', _, 's', ..]
                || line.Split(' ', 6) is not [_, _, _, _, var number, var path]
            )
            {
                continue;
            }

            isAsynchronous |= path.Trim() is "/[aio] (deleted)" or "anon_inode:[io_uring]";
            if (!path.EndsWith(" (deleted)", StringComparison.Ordinal) && ulong.TryParse(number, out var inode))
            {
                _inodes.Add((long)inode);
            }
        }

        if (isAsynchronous)
        {
            AddDirectOf(process);
        }
    }

    // The line with the inode came with Linux 5.14.
    private void AddDirectOf(string process)
    {
        foreach (var descriptor in TryRead(Directory.GetFiles, $"{process}/fdinfo"))
        {
            var lines = Array.ConvertAll(TryRead(File.ReadAllLines, descriptor), line => line.Split('\t'));
            if (
                lines is [_, ["flags:", var flags], _, ["ino:", var inode], ..]
                && (Convert.ToInt64(flags, 8) & Libc.Direct) != 0
            )
            {
                _direct.Add((long)ulong.Parse(inode));
            }
        }
    }
}
