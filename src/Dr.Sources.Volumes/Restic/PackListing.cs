using System.Text.Json;
using Dr.Sources.Volumes.Gateway;
using Dr.Stores;

namespace Dr.Sources.Volumes.Restic;

/// <summary>Keeps a <see cref="PackList"/> beside each index.</summary>
internal sealed class PackListing(LocalRestic restic, IObjectStore store)
{
    public async Task AddMissingAsync(CancellationToken cancellationToken)
    {
        var (lists, indexes) = await ListAsync(cancellationToken);
        foreach (var index in indexes.Except(lists.Select(PackList.IndexOf)))
        {
            var (file, content) = PackList.Create(index, await ReadIndexAsync(index, cancellationToken));
            await new ResticWriter(store, restic.Files, null).PutAsync(
                file,
                new MemoryStream(content),
                cancellationToken
            );
        }
    }

    /// <summary>Removes the lists whose index another tool has replaced. Call it only after restic has found the data of all snapshots.</summary>
    public async Task RemoveObsoleteAsync(CancellationToken cancellationToken)
    {
        var (lists, indexes) = await ListAsync(cancellationToken);
        foreach (var list in lists.ExceptBy(indexes, PackList.IndexOf))
        {
            await store.DeleteAsync(restic.Files.KeyOf(list), cancellationToken);
        }
    }

    /// <summary>By pack: where its last blob ends.</summary>
    public async Task<Dictionary<string, long>> ReadIndexAsync(ResticFile index, CancellationToken cancellationToken)
    {
        var reader = await restic.ReaderAsync(cancellationToken);
        using var document = JsonDocument.Parse(await reader.ReadAsync(index, cancellationToken));
        return document.RootElement.GetProperty("packs") is not { ValueKind: JsonValueKind.Array } packs
            ? []
            : (
                from pack in packs.EnumerateArray()
                from blob in pack.GetProperty("blobs").EnumerateArray()
                group blob.GetProperty("offset").GetInt64() + blob.GetProperty("length").GetInt64() by pack.GetProperty(
                        "id"
                    )
                    .GetString()!
            ).ToDictionary(ends => ends.Key, ends => ends.Max());
    }

    private async Task<(IEnumerable<ResticFile> Lists, IEnumerable<ResticFile> Indexes)> ListAsync(
        CancellationToken cancellationToken
    ) =>
        (
            (await restic.Files.ListAsync(ResticFile.Packs, cancellationToken)).Keys,
            (await restic.Files.ListAsync(ResticFile.Index, cancellationToken)).Keys
        );
}
