using System.Runtime.CompilerServices;
using Dr.Stores;

namespace Dr.Infrastructure.FileSystem;

/// <summary>Walks the folders of a store in the ordinal order of keys, holding one folder per level in memory.</summary>
internal sealed class FileSystemListing(FileSystemRoot root, string prefix)
{
    /// <summary>All entries below the prefix. Runs synchronously: the file system has no asynchronous listing.</summary>
    public async IAsyncEnumerable<ObjectEntry> EntriesAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        await Task.CompletedTask;
        foreach (var entry in Entries(cancellationToken))
        {
            yield return entry;
        }
    }

    private IEnumerable<ObjectEntry> Entries(CancellationToken cancellationToken)
    {
        // All matches are in the deepest folder that the prefix names in full.
        var folder = prefix[..(prefix.LastIndexOf('/') + 1)];
        return folder.Length == 0 || ObjectKey.TryParse(folder[..^1], out _) ? Walk(folder, cancellationToken) : [];
    }

    private IEnumerable<ObjectEntry> Walk(string folder, CancellationToken cancellationToken)
    {
        foreach (var (key, entry) in ChildrenOf(folder))
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (entry is DirectoryInfo)
            {
                foreach (var below in Walk(key, cancellationToken))
                {
                    yield return below;
                }
            }
            else if (EntryOf(key, (FileInfo)entry) is { } found)
            {
                yield return found;
            }
        }
    }

    private List<(string Key, FileSystemInfo Entry)> ChildrenOf(string folder)
    {
        var path = Path.Join(root.Path, folder);
        try
        {
            var children = new DirectoryInfo(path)
                .EnumerateFileSystemInfos()
                .Where(entry => ObjectKey.TryParse(entry.Name, out _))
                // A folder sorts like the keys in it, so 'a-b' comes before 'a/b', although 'a' is before 'a-b'.
                .Select(entry => (Key: folder + entry.Name + (entry is DirectoryInfo ? "/" : ""), Entry: entry))
                .Where(child => child.Key.StartsWith(prefix, StringComparison.Ordinal) || IsAbovePrefix(child.Key))
                .ToList();
            // The attributes come with the size, so that only a link costs another system call.
            foreach (
                var (_, link) in children.Where(child => child.Entry.Attributes.HasFlag(FileAttributes.ReparsePoint))
            )
            {
                FileSystemRoot.RefuseLink(link);
            }

            children.Sort((left, right) => string.CompareOrdinal(left.Key, right.Key));
            return children;
        }
        catch (DirectoryNotFoundException)
        {
            // The folder does not exist or was pruned during the listing. Check again that the root is still there.
            root.EnsureReady();
            return [];
        }
        catch (Exception error) when (FileSystemErrorMap.IsFileSystemError(error))
        {
            throw FileSystemErrorMap.Map("list", path, error);
        }
    }

    private bool IsAbovePrefix(string key) => key.EndsWith('/') && prefix.StartsWith(key, StringComparison.Ordinal);

    private static ObjectEntry? EntryOf(string key, FileInfo file)
    {
        try
        {
            return ObjectKey.TryParse(key, out var parsed)
                ? new ObjectEntry(parsed, file.Length, new DateTimeOffset(file.LastWriteTimeUtc))
                : null;
        }
        catch (FileNotFoundException)
        {
            // Deleted during the listing.
            return null;
        }
    }
}
