using System.Collections.Concurrent;
using Dr.Sources.Volumes.Editing;
using Dr.Sources.Volumes.Gateway;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Differences;

/// <summary>Finds the blobs of a repository. It remembers all trees, and the data blobs that were asked for. Safe for concurrent use.</summary>
internal sealed class RepositoryIndex(ResticReader reader)
{
    private readonly ConcurrentDictionary<string, IndexEntry> _blobs = new();
    private readonly ConcurrentDictionary<ResticFile, bool> _read = new();

    /// <summary>Null unless <see cref="LoadAsync"/> has found it.</summary>
    public IndexEntry? this[string blob] => _blobs.GetValueOrDefault(blob);

    /// <exception cref="Errors.DrException">The store failed, or no index has the tree.</exception>
    public async Task<IndexEntry> FindTreeAsync(string id, CancellationToken cancellationToken)
    {
        if (this[id] is null)
        {
            await ReadAsync([], cancellationToken);
        }

        return this[id] ?? throw reader.Damaged($"no index has the tree {id}");
    }

    /// <summary>Looks up data blobs. The repository may lack some.</summary>
    public async Task LoadAsync(IEnumerable<string> blobs, CancellationToken cancellationToken)
    {
        if (blobs.Where(blob => this[blob] is null).ToHashSet() is { Count: > 0 } unknown)
        {
            await ReadAsync(unknown, cancellationToken);
        }
    }

    /// <summary>After a prune has moved blobs to other packs.</summary>
    public void Clear()
    {
        _read.Clear();
        _blobs.Clear();
    }

    private async Task ReadAsync(HashSet<string> data, CancellationToken cancellationToken)
    {
        var indexes = (await reader.Files.ListAsync(ResticFile.Index, cancellationToken)).Keys;
        foreach (var index in indexes.Where(index => data.Count > 0 || !_read.ContainsKey(index)))
        {
            var entries =
                from pack in await reader.ReadIndexAsync(index, cancellationToken)
                from blob in pack.Blobs
                where blob.Type == ResticDocuments.TreeBlob || data.Contains(blob.Id)
                select new IndexEntry(new(ResticFile.Data, pack.Id), blob);
            foreach (var entry in entries)
            {
                _blobs.TryAdd(entry.Blob.Id, entry);
            }

            _read[index] = true;
        }
    }
}

internal sealed record IndexEntry(ResticFile Pack, IndexedBlob Blob);
