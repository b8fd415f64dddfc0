using System.Collections.Concurrent;
using Dr.Sources.Volumes.Format;
using Dr.Stores;

namespace Dr.Sources.Volumes.Gateway;

/// <summary>The files of a cluster's repository in a store, in restic's own layout. Safe for concurrent use.</summary>
internal sealed class ResticFiles(IObjectReader reader, StoreLayout layout)
{
    private readonly string _prefix = layout.SharedPrefix(VolumesFacts.Source);

    // Files never change, and restic reads a pack in many ranges.
    private readonly ConcurrentDictionary<ResticFile, long> _sizes = new();

    public string Description => $"the restic repository {_prefix} in {reader.Description}";

    public ObjectKey KeyOf(ResticFile file) => ObjectKey.Parse($"{_prefix}{file}");

    public ResticFile? FileOf(ObjectKey key) => ResticFile.ParseStored($"{key}"[_prefix.Length..]);

    /// <summary>The size of each file.</summary>
    /// <param name="type">Null for all files.</param>
    public async Task<Dictionary<ResticFile, long>> ListAsync(string? type, CancellationToken cancellationToken)
    {
        var files = new Dictionary<ResticFile, long>();
        var folder = type == ResticFile.Packs ? ResticFile.Index : type;
        await foreach (
            var entry in reader.ListAsync(folder is null ? _prefix : $"{_prefix}{folder}/", cancellationToken)
        )
        {
            if (
                FileOf(entry.Key) is { Type: not ResticFile.Locks } file
                && KeyOf(file) == entry.Key
                && (type ?? file.Type) == file.Type
            )
            {
                files[file] = entry.Size;
            }
        }

        return files;
    }

    /// <summary>Whether one of these indexes is gone. A reader holds no lease, so a prune may move the data that it is reading.</summary>
    public async Task<bool> WasPrunedAsync(IEnumerable<ResticFile> indexes, CancellationToken cancellationToken) =>
        indexes.Except((await ListAsync(ResticFile.Index, cancellationToken)).Keys).Any();

    /// <summary>Null if there is no such file.</summary>
    public async Task<long?> FindSizeAsync(ResticFile file, CancellationToken cancellationToken) =>
        _sizes.TryGetValue(file, out var size) ? size
        : await reader.FindAsync(KeyOf(file), cancellationToken) is { } entry ? _sizes[file] = entry.Size
        : null;

    public Task<Stream> OpenAsync(ResticFile file, long offset, long? count, CancellationToken cancellationToken) =>
        reader.OpenAsync(KeyOf(file), offset, count, cancellationToken);
}
