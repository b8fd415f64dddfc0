using System.Collections.Concurrent;
using Dr.Sources.Volumes.Format;
using Dr.Stores;

namespace Dr.Sources.Volumes.Gateway;

/// <summary>The files of a cluster's repository in a store, in restic's own layout. Safe for concurrent use.</summary>
internal sealed class ResticFiles(IObjectReader reader, StoreLayout layout)
{
    private const string UnusedSuffix = ".unused";

    private readonly string _prefix = layout.SharedPrefix(VolumesFacts.Source);

    // Files never change, and restic reads a pack in many ranges.
    private readonly ConcurrentDictionary<ResticFile, long> _sizes = new();

    /// <summary>The ids of the indexes and packs that listings leave out.</summary>
    public IReadOnlySet<string> Hidden { get; private init; } = new HashSet<string>();

    /// <summary>The objects that the listings so far have shown in an archive class.</summary>
    public ConcurrentQueue<ObjectKey> InArchiveClass { get; } = new();

    public string Description => $"the restic repository {_prefix} in {reader.Description}";

    public ObjectKey KeyOf(ResticFile file) => ObjectKey.Parse($"{_prefix}{file}");

    /// <summary>An empty object which records that a prune has given up this index or pack, and could not delete it yet.</summary>
    public ObjectKey UnusedMarkerOf(string id) => ObjectKey.Parse($"{_prefix}{ResticFile.Index}/{id}{UnusedSuffix}");

    /// <summary>The repository without the files that a prune has given up. Their locks are not extended, so no new snapshot may use them.</summary>
    public async Task<ResticFiles> InUseAsync(CancellationToken cancellationToken) =>
        new(reader, layout)
        {
            Hidden = await reader
                .ListAsync($"{_prefix}{ResticFile.Index}/", cancellationToken)
                .Select(entry => $"{entry.Key}")
                .Where(key => key.EndsWith(UnusedSuffix, StringComparison.Ordinal))
                .Select(key => Path.GetFileNameWithoutExtension(key))
                .ToHashSetAsync(cancellationToken: cancellationToken),
        };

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
                && !Hidden.Contains(file.Id.Split('.')[0])
            )
            {
                files[file] = entry.Size;
                if (entry.IsInArchiveClass)
                {
                    InArchiveClass.Enqueue(entry.Key);
                }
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
