using System.Collections.Concurrent;
using Dr.Sources.Volumes.Format;
using Dr.Stores;

namespace Dr.Sources.Volumes.Gateway;

/// <summary>The files of one repository in a store, in restic's own layout. Safe for concurrent use.</summary>
/// <param name="repository">See <see cref="RepositoryPath"/>.</param>
internal sealed class ResticFiles(IObjectReader reader, StoreLayout layout, string repository)
{
    private const string UnusedSuffix = ".unused";

    // Files never change, and restic reads a pack in many ranges.
    private readonly ConcurrentDictionary<ResticFile, long> _sizes = new();

    public string Repository => repository;

    public string Prefix { get; } = $"{layout.Root}{repository}/";

    /// <summary>The ids of the indexes and packs that listings leave out.</summary>
    public IReadOnlySet<string> Hidden { get; private init; } = new HashSet<string>();

    /// <summary>Null to read every file from the store, as a check must.</summary>
    public IndexCache? Cache { get; init; }

    public string Description => $"the restic repository {Prefix} in {reader.Description}";

    public ObjectKey KeyOf(ResticFile file) => ObjectKey.Parse($"{Prefix}{file}");

    /// <summary>An empty object which records that a prune has given up this index or pack, and could not delete it yet.</summary>
    public ObjectKey UnusedMarkerOf(string id) => ObjectKey.Parse($"{Prefix}{ResticFile.Index}/{id}{UnusedSuffix}");

    /// <summary>The reverse of <see cref="UnusedMarkerOf"/>; null for any other key.</summary>
    public static string? UnusedIdOf(ObjectKey key) =>
        $"{key}".EndsWith(UnusedSuffix, StringComparison.Ordinal) ? Path.GetFileNameWithoutExtension($"{key}") : null;

    /// <summary>The repository without the files that a prune has given up. Their locks are not extended, so no new snapshot may use them.</summary>
    public ResticFiles Without(IReadOnlySet<string> unused) =>
        new(reader, layout, repository) { Hidden = unused, Cache = Cache };

    /// <summary>Null if the key is not that of a file of this repository.</summary>
    public ResticFile? FileOf(ObjectKey key) =>
        ResticFile.ParseStored($"{key}"[Prefix.Length..]) is { Type: not ResticFile.Locks } file && KeyOf(file) == key
            ? file
            : null;

    /// <summary>Lists one folder. That of the indexes also has the pack lists and the markers.</summary>
    /// <param name="folder">Null for all folders.</param>
    public async Task<ResticListing> ListFolderAsync(string? folder, CancellationToken cancellationToken)
    {
        var listing = new ResticListing(this);
        await foreach (var entry in reader.ListAsync(folder is null ? Prefix : $"{Prefix}{folder}/", cancellationToken))
        {
            listing.Add(entry);
        }

        return listing;
    }

    /// <summary>The size of each file.</summary>
    /// <param name="type">Null for all files.</param>
    public async Task<Dictionary<ResticFile, long>> ListAsync(string? type, CancellationToken cancellationToken)
    {
        var listing = await ListFolderAsync(type == ResticFile.Packs ? ResticFile.Index : type, cancellationToken);
        var sizes = listing
            .Sizes.Where(file => (type ?? file.Key.Type) == file.Key.Type && !Hidden.Contains(file.Key.OwnerId))
            .ToDictionary();
        foreach (var (file, size) in sizes)
        {
            _sizes[file] = size;
        }

        return sizes;
    }

    /// <summary>Whether one of these indexes is gone. A reader holds no lease, so a prune may move the data that it is reading.</summary>
    public async Task<bool> WasPrunedAsync(IEnumerable<ResticFile> indexes, CancellationToken cancellationToken) =>
        indexes.Except((await ListAsync(ResticFile.Index, cancellationToken)).Keys).Any();

    /// <summary>Null if there is no such file.</summary>
    public async Task<long?> FindSizeAsync(ResticFile file, CancellationToken cancellationToken) =>
        _sizes.TryGetValue(file, out var size) ? size
        : await reader.FindAsync(KeyOf(file), cancellationToken) is { } entry ? _sizes[file] = entry.Size
        : null;

    public async Task<Stream> OpenAsync(ResticFile file, long offset, long? count, CancellationToken cancellationToken)
    {
        if (Cache is null || file.Type is not (ResticFile.Index or ResticFile.Packs))
        {
            return await reader.OpenAsync(KeyOf(file), offset, count, cancellationToken);
        }

        var content = await Cache.ReadAsync(
            file,
            () => reader.OpenAsync(KeyOf(file), 0, null, cancellationToken),
            cancellationToken
        );
        var start = (int)Math.Min(offset, content.Length);
        return new MemoryStream(content, start, (int)Math.Min(count ?? content.Length, content.Length - start));
    }

    /// <summary>Reads a file that fits into memory.</summary>
    public static async Task<byte[]> ReadAllAsync(Stream stored, CancellationToken cancellationToken)
    {
        using var buffer = new MemoryStream();
        await stored.CopyToAsync(buffer, cancellationToken);
        return buffer.Length == buffer.Capacity ? buffer.GetBuffer() : buffer.ToArray();
    }
}
