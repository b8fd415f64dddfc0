using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Editing;

/// <summary>
/// Makes one snapshot of a volume from several runs of restic. A database needs that: its log must be read after its other files,
/// and some of the files that it starts from are never on the volume.
/// </summary>
internal sealed class SnapshotEditor(ResticDocuments documents, VolumeSnapshot snapshot, string tag, TimeProvider clock)
{
    private readonly Dictionary<string, SnapshotDirectory> _earlier = [];
    private (JsonNode Document, SnapshotDirectory Root)? _original;
    private long _addedBytes;

    /// <summary>The number of its regular files, with the changes so far.</summary>
    public long Files => snapshot.Files + (_original?.Root.Growth.Files ?? 0);

    /// <param name="path">Relative to the volume.</param>
    public async Task<SnapshotDirectory> OpenAsync(string path, CancellationToken cancellationToken)
    {
        _original ??= await ReadAsync(snapshot.Snapshot, cancellationToken);
        return await _original.Value.Root.OpenAsync($"{snapshot.SnapshotPath}/{path}", cancellationToken);
    }

    /// <summary>The files that a further run of restic has stored for this volume.</summary>
    public async Task<SnapshotDirectory> OpenAsync(StoredPart part, CancellationToken cancellationToken)
    {
        _addedBytes += part.AddedBytes;
        return (await ReadAsync(part.Snapshot, cancellationToken)).Root;
    }

    /// <summary>Takes the entries of a directory whose names begin with a text from an earlier snapshot of the volume.</summary>
    /// <param name="path">Relative to the volume.</param>
    public async Task TakeAsync(VolumeSnapshot earlier, string path, string start, CancellationToken cancellationToken)
    {
        if (!_earlier.TryGetValue(earlier.Snapshot, out var root))
        {
            root = _earlier[earlier.Snapshot] = (await ReadAsync(earlier.Snapshot, cancellationToken)).Root;
        }

        var theirs = await root.OpenAsync($"{earlier.SnapshotPath}/{path}", cancellationToken);
        await (await OpenAsync(path, cancellationToken)).MergeAsync(theirs, cancellationToken, TreeName.KeyOf(start));
    }

    /// <summary>For files that were written while restic read them: their last write may not have changed their times.</summary>
    /// <param name="paths">Relative to the volume.</param>
    public async Task ForgetChangeTimesAsync(IEnumerable<string> paths, CancellationToken cancellationToken)
    {
        foreach (var same in paths.GroupBy(path => Path.GetDirectoryName(path) ?? "", path => Path.GetFileName(path)))
        {
            try
            {
                same.ToList().ForEach((await OpenAsync(same.Key, cancellationToken)).ForgetChangeTime);
            }
            catch (SourceUnavailableException)
            {
                // The directory is newer than the snapshot, or too large to edit.
            }
        }
    }

    /// <summary>Stores the result as a new snapshot, if a directory was opened. The next prune removes the others.</summary>
    public async Task<VolumeSnapshot> SaveAsync(CancellationToken cancellationToken)
    {
        if (_original is not var (original, root))
        {
            return snapshot;
        }

        var blobs = new List<(string, byte[])>();
        var document = new JsonObject
        {
            ["time"] = clock.GetUtcNow(),
            ["tree"] = root.Serialize(blobs),
            ["paths"] = original["paths"]?.DeepClone(),
            ["hostname"] = snapshot.Node,
            ["tags"] = new JsonArray(tag),
        };
        var added = await documents.WriteBlobsAsync(blobs, cancellationToken);
        return snapshot with
        {
            Snapshot = await documents.WriteSnapshotAsync(document, cancellationToken),
            ListingDigest = null,
            Files = Files,
            Bytes = snapshot.Bytes + root.Growth.Bytes,
            AddedBytes = snapshot.AddedBytes + _addedBytes + added,
        };
    }

    private async Task<(JsonNode Document, SnapshotDirectory Root)> ReadAsync(
        string id,
        CancellationToken cancellationToken
    )
    {
        var document = await documents.ReadSnapshotAsync(id, cancellationToken);
        return (document, await SnapshotDirectory.ReadAsync(documents, $"{document["tree"]}", cancellationToken));
    }
}
