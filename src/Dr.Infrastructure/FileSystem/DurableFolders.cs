using System.Collections.Concurrent;

namespace Dr.Infrastructure.FileSystem;

/// <summary>Creates folders so that they are still there after a power cut.</summary>
internal sealed class DurableFolders(string root)
{
    // A folder that another writer just created may not be on disk yet, so every user of a folder flushes it once.
    private readonly ConcurrentDictionary<string, bool> _known = new(StringComparer.Ordinal);

    public void Ensure(string folder)
    {
        if (folder == root || (_known.ContainsKey(folder) && Directory.Exists(folder)))
        {
            return;
        }

        var parent = Path.GetDirectoryName(folder)!;
        Ensure(parent);
        var errno = Posix.MakeDirectory(folder);
        // A concurrent delete may have removed the parent. The rename that follows detects that, and the caller retries.
        if (errno is not (0 or Posix.EEXIST or Posix.ENOENT))
        {
            throw FileSystemErrorMap.Map("create the folder", folder, errno);
        }

        if (errno == 0)
        {
            StoreOwner.Give(root, folder);
        }

        Flush(parent);
        _known[folder] = true;
    }

    public static void Flush(string folder)
    {
        var errno = Posix.SyncDirectory(folder);
        // A folder that was just deleted needs no flush, and some network file systems cannot flush folders.
        if (errno is not (0 or Posix.ENOENT or Posix.EINVAL))
        {
            throw FileSystemErrorMap.Map("flush the folder", folder, errno);
        }
    }

    /// <summary>Removes the folder and its parents while they are empty.</summary>
    public void RemoveEmpty(string folder)
    {
        for (var current = folder; current != root && TryRemove(current); )
        {
            current = Path.GetDirectoryName(current)!;
        }
    }

    private bool TryRemove(string folder)
    {
        try
        {
            if (Directory.EnumerateFileSystemEntries(folder).Any())
            {
                return false;
            }

            _known.TryRemove(folder, out _);
            Directory.Delete(folder);
            return true;
        }
        catch (DirectoryNotFoundException)
        {
            // A concurrent delete already removed it.
            return true;
        }
        catch (IOException)
        {
            // A concurrent put created an object here, and another delete may have removed the folder since.
            return false;
        }
    }
}
