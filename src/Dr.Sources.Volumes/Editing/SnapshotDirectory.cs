using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Errors;

namespace Dr.Sources.Volumes.Editing;

/// <summary>A directory of a snapshot, in memory. Its subdirectories are read when they are first opened.</summary>
internal sealed class SnapshotDirectory
{
    private readonly ResticDocuments _documents;
    private readonly SortedDictionary<string, JsonObject> _nodes = new(StringComparer.Ordinal);
    private readonly Dictionary<string, SnapshotDirectory> _opened = [];
    private readonly List<byte[]> _contents = [];
    private (long Files, long Bytes) _growth;

    private SnapshotDirectory(ResticDocuments documents) => _documents = documents;

    /// <summary>The names of its entries, as <see cref="TreeName"/> keys.</summary>
    public IReadOnlyList<string> Keys => [.. _nodes.Keys];

    /// <summary>What the changes in it and below it have added; negative if they removed more.</summary>
    public (long Files, long Bytes) Growth => _opened.Values.Select(child => child.Growth).Aggregate(_growth, Sum);

    public static async Task<SnapshotDirectory> ReadAsync(
        ResticDocuments documents,
        string tree,
        CancellationToken cancellationToken
    )
    {
        var directory = new SnapshotDirectory(documents);
        foreach (var node in await documents.ReadTreeAsync(tree, cancellationToken))
        {
            directory._nodes[TreeName.KeyOfQuoted($"{node["name"]}")] = node;
        }

        return directory;
    }

    public bool Has(string name) => _nodes.ContainsKey(TreeName.KeyOf(name));

    /// <param name="path">Relative to this directory; empty for itself.</param>
    /// <exception cref="SourceUnavailableException">It is missing, or is not a directory.</exception>
    public async Task<SnapshotDirectory> OpenAsync(string path, CancellationToken cancellationToken) =>
        await FindAsync(path, cancellationToken)
        ?? throw new SourceUnavailableException(
            $"one of its directories is not in the snapshot\n{path}",
            "run the backup again; if it is a link to another place, move it onto the volume"
        );

    /// <returns>Null if it is missing, or is not a directory.</returns>
    public async Task<SnapshotDirectory?> FindAsync(string path, CancellationToken cancellationToken)
    {
        var directory = this;
        foreach (var name in path.Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            directory = directory is null ? null : await directory.ChildAsync(TreeName.KeyOf(name), cancellationToken);
        }

        return directory;
    }

    /// <returns>Null if the entry is not a directory.</returns>
    public async Task<SnapshotDirectory?> ChildAsync(string key, CancellationToken cancellationToken) =>
        _opened.TryGetValue(key, out var child) ? child
        : _nodes.GetValueOrDefault(key)?["subtree"] is { } tree
            ? _opened[key] = await ReadAsync(_documents, $"{tree}", cancellationToken)
        : null;

    public Task RemoveAsync(string name, CancellationToken cancellationToken) =>
        RemoveKeyAsync(TreeName.KeyOf(name), cancellationToken);

    public async Task RemoveKeyAsync(string key, CancellationToken cancellationToken)
    {
        if (_nodes.ContainsKey(key))
        {
            var (files, bytes) = await SizeAsync(key, cancellationToken);
            _growth = Sum(Sum(_growth, _opened.GetValueOrDefault(key)?.Growth ?? default), (-files, -bytes));
            _nodes.Remove(key);
            _opened.Remove(key);
        }
    }

    /// <summary>Writes a small file.</summary>
    /// <param name="like">An entry of <paramref name="model"/>, whose owner, mode and times the file gets.</param>
    public async Task WriteAsync(
        string name,
        byte[] content,
        SnapshotDirectory model,
        string like,
        CancellationToken cancellationToken
    )
    {
        var node = model._nodes[TreeName.KeyOf(like)].DeepClone().AsObject();
        (node["size"], node["links"]) = (content.LongLength, 1);
        node["content"] = content.Length == 0 ? [] : new JsonArray(ResticDocuments.IdOf(content));
        _contents.AddRange(content.Length == 0 ? [] : [content]);
        await PutAsync(name, node, cancellationToken);
    }

    /// <summary>Takes a file of another snapshot, under a new name.</summary>
    public Task TakeAsync(string name, SnapshotDirectory other, string from, CancellationToken cancellationToken) =>
        PutAsync(name, other._nodes[TreeName.KeyOf(from)].DeepClone().AsObject(), cancellationToken);

    /// <summary>Takes all entries of a directory of another snapshot. Directories that both have are merged.</summary>
    public async Task MergeAsync(SnapshotDirectory other, CancellationToken cancellationToken)
    {
        foreach (var (key, node) in other._nodes)
        {
            if (
                await other.ChildAsync(key, cancellationToken) is { } theirs
                && await ChildAsync(key, cancellationToken) is { } ours
            )
            {
                await ours.MergeAsync(theirs, cancellationToken);
                continue;
            }

            await RemoveKeyAsync(key, cancellationToken);
            _nodes[key] = node.DeepClone().AsObject();
            _growth = Sum(_growth, await other.SizeAsync(key, cancellationToken));
        }
    }

    /// <summary>Adds the blobs of this directory and of those that were opened below it.</summary>
    /// <returns>The id of its tree.</returns>
    public string Serialize(List<(string Type, byte[] Content)> blobs)
    {
        foreach (var (key, child) in _opened)
        {
            _nodes[key]["subtree"] = child.Serialize(blobs);
        }

        byte[] tree = [.. JsonSerializer.SerializeToUtf8Bytes(new { nodes = _nodes.Values }), (byte)'\n'];
        blobs.AddRange(_contents.Select(content => (ResticDocuments.DataBlob, content)));
        blobs.Add((ResticDocuments.TreeBlob, tree));
        return ResticDocuments.IdOf(tree);
    }

    private async Task PutAsync(string name, JsonObject node, CancellationToken cancellationToken)
    {
        var key = TreeName.KeyOf(name);
        node["name"] = TreeName.Quote(name);
        // restic skips a file that has the inode, size and times of the last snapshot. This content is not that of the file.
        node.Remove("inode");
        if (_nodes.GetValueOrDefault(key)?["extended_attributes"] is { } attributes)
        {
            node["extended_attributes"] = attributes.DeepClone();
        }

        await RemoveKeyAsync(key, cancellationToken);
        _nodes[key] = node;
        _growth = Sum(_growth, await SizeAsync(key, cancellationToken));
    }

    private async Task<(long Files, long Bytes)> SizeAsync(string key, CancellationToken cancellationToken)
    {
        if (await ChildAsync(key, cancellationToken) is not { } child)
        {
            return $"{_nodes[key]["type"]}" == "file" ? (1, (long?)_nodes[key]["size"] ?? 0) : default;
        }

        (long, long) size = default;
        foreach (var inner in child.Keys)
        {
            size = Sum(size, await child.SizeAsync(inner, cancellationToken));
        }

        return size;
    }

    private static (long Files, long Bytes) Sum((long Files, long Bytes) left, (long Files, long Bytes) right) =>
        (left.Files + right.Files, left.Bytes + right.Bytes);
}
