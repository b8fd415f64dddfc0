using Dr.Sources.Volumes.Gateway;
using Dr.Stores;

namespace Dr.Sources.Volumes.Restic;

/// <summary>Keeps a <see cref="PackList"/> beside each index.</summary>
internal sealed class PackListing(LocalRestic restic, IObjectStore store)
{
    /// <param name="listing">Of the folder of the indexes.</param>
    public async Task AddMissingAsync(ResticListing listing, CancellationToken cancellationToken)
    {
        foreach (var index in listing.IndexesWithoutList)
        {
            var (file, content) = PackList.Create(index, await ReadIndexAsync(index, cancellationToken));
            await new ResticWriter(store, restic.Files).PutAsync(
                file,
                new MemoryStream(content),
                content.Length,
                cancellationToken
            );
        }
    }

    /// <summary>Removes the lists whose index another tool has replaced. Call it only after restic has found the data of all snapshots.</summary>
    public async Task RemoveObsoleteAsync(ResticListing listing, CancellationToken cancellationToken)
    {
        foreach (var list in listing.ListsWithoutIndex)
        {
            await store.DeleteAsync(restic.Files.KeyOf(list), cancellationToken);
        }
    }

    /// <summary>By pack: where its last blob ends.</summary>
    public async Task<Dictionary<string, long>> ReadIndexAsync(ResticFile index, CancellationToken cancellationToken)
    {
        var reader = await restic.ReaderAsync(cancellationToken);
        var ends =
            from pack in await reader.ReadIndexAsync(index, cancellationToken)
            from blob in pack.Blobs
            group blob.Offset + blob.Length by pack.Id;
        return ends.ToDictionary(ofPack => ofPack.Key, ofPack => ofPack.Max());
    }
}
