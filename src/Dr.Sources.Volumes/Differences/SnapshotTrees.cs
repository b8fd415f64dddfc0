using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Sources.Volumes.Editing;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Gateway;
using Dr.Sources.Volumes.Restic;
using Dr.Stores;

namespace Dr.Sources.Volumes.Differences;

/// <summary>Reads the directories of a repository's snapshots. Safe for concurrent use.</summary>
/// <param name="cache">A folder for their packs, which stay encrypted. The caller removes it.</param>
internal sealed class SnapshotTrees(ResticReader reader, string cache)
{
    private readonly ConcurrentDictionary<ResticFile, Lazy<Task<string>>> _packs = new();

    public ResticReader Reader => reader;

    public RepositoryIndex Index { get; } = new(reader);

    /// <param name="directory">Relative to the volume; empty for its root.</param>
    public static string Join(string directory, string name) => directory.Length == 0 ? name : $"{directory}/{name}";

    /// <summary>The reverse of <see cref="Join"/>.</summary>
    public static string ParentOf(string path) => path[..Math.Max(0, path.LastIndexOf('/'))];

    /// <summary>The entry of the volume's own directory.</summary>
    /// <exception cref="DrException">The store failed, or the snapshot is damaged.</exception>
    public async Task<TreeEntry> ReadRootAsync(VolumeSnapshot snapshot, CancellationToken cancellationToken)
    {
        var document = await reader.ReadAsync(
            new ResticFile(ResticFile.Snapshots, snapshot.Snapshot),
            cancellationToken
        );
        var tree = (string?)JsonNode.Parse(document)!["tree"];
        TreeEntry? entry = null;
        foreach (var name in snapshot.SnapshotPath.Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            entry = (await ReadAsync(tree, cancellationToken)).Find(each => each.Name == TreeName.KeyOf(name));
            tree = entry?.Subtree;
        }

        return entry ?? throw reader.Damaged($"the snapshot {snapshot.Snapshot} lacks {snapshot.SnapshotPath}");
    }

    /// <summary>The entries of a directory, ordered by name. Sockets are left out, as restic does.</summary>
    /// <param name="tree">Null for none.</param>
    public async Task<List<TreeEntry>> ReadAsync(string? tree, CancellationToken cancellationToken)
    {
        if (tree is null)
        {
            return [];
        }

        byte[] content;
        try
        {
            content = await ReadBlobAsync(tree, cancellationToken);
        }
        catch (StoreException exception) when (exception.Kind == StoreErrorKind.NotFound)
        {
            // A reader holds no lease, so a prune may have moved it.
            Index.Clear();
            content = await ReadBlobAsync(tree, cancellationToken);
        }

        return JsonElement.Parse(content).GetProperty("nodes") is { ValueKind: JsonValueKind.Array } nodes
            ? [.. nodes.EnumerateArray().Select(node => new TreeEntry(node)).Where(entry => entry.Type != "socket")]
            : [];
    }

    /// <summary>All entries below a directory, with their paths from there.</summary>
    public async IAsyncEnumerable<(string Path, TreeEntry Entry)> WalkAsync(
        TreeEntry root,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var directories = new Stack<(string Path, string? Tree)>([("", root.Subtree)]);
        while (directories.TryPop(out var directory))
        {
            foreach (var entry in await ReadAsync(directory.Tree, cancellationToken))
            {
                var path = Join(directory.Path, entry.Name);
                yield return (path, entry);
                if (entry.Subtree is { } tree)
                {
                    directories.Push((path, tree));
                }
            }
        }
    }

    private async Task<byte[]> ReadBlobAsync(string id, CancellationToken cancellationToken)
    {
        var (pack, blob) = await Index.FindTreeAsync(id, cancellationToken);
        var download = _packs.GetOrAdd(pack, _ => new(() => DownloadAsync(pack, cancellationToken)));
        using var file = File.OpenHandle(await download.Value);
        var stored = new byte[blob.Length];
        RandomAccess.Read(file, stored, blob.Offset);
        return reader.OpenBlob(stored, blob) ?? throw reader.Damaged($"{pack} is damaged");
    }

    // A pack has the trees of thousands of directories, which would each take a request.
    private async Task<string> DownloadAsync(ResticFile pack, CancellationToken cancellationToken)
    {
        var path = Path.Combine(Directory.CreateDirectory(cache).FullName, pack.Id);
        await using var stored = await reader.Files.OpenAsync(pack, 0, null, cancellationToken);
        await using var file = File.Create(path);
        await stored.CopyToAsync(file, cancellationToken);
        return path;
    }
}
