using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Errors;

namespace Dr.Sources.Volumes.Editing;

/// <summary>A directory of a snapshot, in memory. Its subdirectories are read when they are first opened.</summary>
internal sealed class SnapshotDirectory
{
    private readonly ResticDocuments _documents;

    // As objects, the entries would take several times the memory.
    private readonly SortedDictionary<string, JsonElement> _nodes = new(StringComparer.Ordinal);
    private readonly Dictionary<string, SnapshotDirectory> _opened = [];
    private readonly List<byte[]> _contents = [];
    private (long Files, long Bytes) _growth;

    private SnapshotDirectory(ResticDocuments documents) => _documents = documents;

    /// <summary>The names of its entries, as <see cref="TreeName"/> keys.</summary>
    public IReadOnlyList<string> Keys => [.. _nodes.Keys];

    /// <summary>What the changes in it and below it have added; negative if they removed more.</summary>
    public (long Files, long Bytes) Growth => _opened.Values.Select(child => child.Growth).Aggregate(_growth, Sum);

    /// <summary>Replaces its own entry in its parent; null to keep that.</summary>
    public JsonObject? Metadata { get; set; }

    public static async Task<SnapshotDirectory> ReadAsync(
        ResticDocuments documents,
        string tree,
        CancellationToken cancellationToken
    )
    {
        var directory = new SnapshotDirectory(documents);
        foreach (var node in await documents.ReadTreeAsync(tree, cancellationToken))
        {
            directory._nodes[TreeName.KeyOfQuoted($"{node.GetProperty("name")}")] = node;
        }

        return directory;
    }

    public bool Has(string name) => _nodes.ContainsKey(TreeName.KeyOf(name));

    /// <returns>A copy; null if there is no such entry.</returns>
    public JsonObject? NodeOf(string key) => _nodes.TryGetValue(key, out var node) ? JsonObject.Create(node) : null;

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
        : NodeOf(key)?["subtree"] is { } tree ? _opened[key] = await ReadAsync(_documents, $"{tree}", cancellationToken)
        : null;

    /// <summary>Replaces an entry with an empty directory, which needs <see cref="Metadata"/>.</summary>
    public async Task<SnapshotDirectory> CreateAsync(string key, CancellationToken cancellationToken)
    {
        await PutAsync(key, [], cancellationToken);
        return _opened[key] = new SnapshotDirectory(_documents);
    }

    public async Task PutAsync(string key, JsonObject node, CancellationToken cancellationToken)
    {
        await RemoveKeyAsync(key, cancellationToken);
        Set(key, node);
        _growth = Sum(_growth, await SizeAsync(key, cancellationToken));
    }

    /// <summary>Makes the next backup read a file. restic skips one that has the inode, the size and the times of the last snapshot.</summary>
    public void ForgetChangeTime(string name)
    {
        var key = TreeName.KeyOf(name);
        if (NodeOf(key) is { } node && node["content"] is not null && node.Remove("ctime"))
        {
            Set(key, node);
        }
    }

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
        var node = model.NodeOf(TreeName.KeyOf(like))!;
        (node["size"], node["links"]) = (content.LongLength, 1);
        node["content"] = content.Length == 0 ? [] : new JsonArray(ResticDocuments.IdOf(content));
        _contents.AddRange(content.Length == 0 ? [] : [content]);
        await ReplaceFileAsync(name, node, cancellationToken);
    }

    /// <summary>Takes a file of another snapshot, under a new name.</summary>
    public Task TakeAsync(string name, SnapshotDirectory other, string from, CancellationToken cancellationToken) =>
        ReplaceFileAsync(name, other.NodeOf(TreeName.KeyOf(from))!, cancellationToken);

    /// <summary>Gives one of its files the content of a file of another snapshot.</summary>
    public Task TakeContentAsync(string name, SnapshotDirectory other, string from, CancellationToken cancellationToken)
    {
        var node = TreeNode.WithContent(NodeOf(TreeName.KeyOf(name))!, other.NodeOf(TreeName.KeyOf(from)));
        return ReplaceFileAsync(name, node, cancellationToken);
    }

    /// <summary>Takes all entries of a directory of another snapshot. Directories that both have are merged.</summary>
    /// <param name="start">Only the entries whose keys begin with this.</param>
    public async Task MergeAsync(SnapshotDirectory other, CancellationToken cancellationToken, string start = "")
    {
        foreach (var (key, node) in other._nodes.Where(entry => entry.Key.StartsWith(start, StringComparison.Ordinal)))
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
            _nodes[key] = node;
            _growth = Sum(_growth, await other.SizeAsync(key, cancellationToken));
        }
    }

    /// <summary>Adds the blobs of this directory and of those that were opened below it.</summary>
    /// <returns>The id of its tree.</returns>
    public string Serialize(List<(string Type, byte[] Content)> blobs)
    {
        foreach (var (key, child) in _opened)
        {
            var node = child.Metadata ?? NodeOf(key)!;
            node["subtree"] = child.Serialize(blobs);
            Set(key, node);
        }

        byte[] tree = [.. JsonSerializer.SerializeToUtf8Bytes(new { nodes = _nodes.Values }), (byte)'\n'];
        blobs.AddRange(_contents.Select(content => (ResticDocuments.DataBlob, content)));
        blobs.Add((ResticDocuments.TreeBlob, tree));
        return ResticDocuments.IdOf(tree);
    }

    /// <summary>Of an entry, with all that is below it.</summary>
    public async Task<(long Files, long Bytes)> SizeAsync(string key, CancellationToken cancellationToken)
    {
        if (await ChildAsync(key, cancellationToken) is not { } child)
        {
            return NodeOf(key) is { } node && $"{node["type"]}" == "file" ? (1, (long?)node["size"] ?? 0) : default;
        }

        (long, long) size = default;
        foreach (var inner in child.Keys)
        {
            size = Sum(size, await child.SizeAsync(inner, cancellationToken));
        }

        return size;
    }

    private void Set(string key, JsonObject node)
    {
        node["name"] = TreeName.Quote(key);
        _nodes[key] = JsonSerializer.SerializeToElement(node);
    }

    private Task ReplaceFileAsync(string name, JsonObject node, CancellationToken cancellationToken)
    {
        var key = TreeName.KeyOf(name);
        // This content is not that of the file on the volume, see ForgetChangeTime.
        node.Remove("inode");
        if (NodeOf(key)?["extended_attributes"] is { } attributes)
        {
            node["extended_attributes"] = attributes.DeepClone();
        }

        return PutAsync(key, node, cancellationToken);
    }

    private static (long Files, long Bytes) Sum((long Files, long Bytes) left, (long Files, long Bytes) right) =>
        (left.Files + right.Files, left.Bytes + right.Bytes);
}
