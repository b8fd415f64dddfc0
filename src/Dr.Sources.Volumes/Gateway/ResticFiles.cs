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

    /// <summary>The size of each file.</summary>
    /// <param name="type">Null for all files.</param>
    public async Task<Dictionary<ResticFile, long>> ListAsync(string? type, CancellationToken cancellationToken)
    {
        var files = new Dictionary<ResticFile, long>();
        await foreach (var entry in reader.ListAsync(type is null ? _prefix : $"{_prefix}{type}/", cancellationToken))
        {
            if (
                ResticFile.Parse($"{entry.Key}"[_prefix.Length..]) is { Type: not ResticFile.Locks } file
                && KeyOf(file) == entry.Key
            )
            {
                files[file] = entry.Size;
            }
        }

        return files;
    }

    /// <summary>Null if there is no such file.</summary>
    public async Task<long?> FindSizeAsync(ResticFile file, CancellationToken cancellationToken) =>
        _sizes.TryGetValue(file, out var size) ? size
        : await reader.FindAsync(KeyOf(file), cancellationToken) is { } entry ? _sizes[file] = entry.Size
        : null;

    public Task<Stream> OpenAsync(ResticFile file, long offset, long count, CancellationToken cancellationToken) =>
        reader.OpenAsync(KeyOf(file), offset, count, cancellationToken);
}
