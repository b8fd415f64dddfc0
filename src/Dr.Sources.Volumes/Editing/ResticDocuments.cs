using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Sources.Volumes.Gateway;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Editing;

/// <summary>Reads and writes a repository's snapshots and trees, in the format of restic's <c>doc/design.rst</c>.</summary>
internal sealed class ResticDocuments(ResticReader reader, ResticWriter writer)
{
    public const string DataBlob = "data";
    public const string TreeBlob = "tree";

    // About 250,000 entries. A directory is edited in memory.
    private const long MaxTreeBytes = 100 << 20;

    private readonly HashSet<ResticFile> _indexes = [];
    private readonly Dictionary<string, StoredBlob> _trees = [];
    private readonly HashSet<string> _tooLarge = [];

    public static string IdOf(byte[] content) => Convert.ToHexStringLower(SHA256.HashData(content));

    public async Task<JsonNode> ReadSnapshotAsync(string id, CancellationToken cancellationToken) =>
        JsonNode.Parse(await reader.ReadAsync(new ResticFile(ResticFile.Snapshots, id), cancellationToken))!;

    /// <summary>The entries of a directory.</summary>
    public async Task<List<JsonElement>> ReadTreeAsync(string id, CancellationToken cancellationToken)
    {
        var blob = await FindTreeAsync(id, cancellationToken);
        if (_tooLarge.Contains(id))
        {
            throw new SourceUnavailableException(
                "a directory that changed has too many entries",
                "spread its files over subdirectories, or use a hook"
            );
        }

        var tree = JsonElement.Parse(await reader.ReadAsync(blob, cancellationToken));
        return tree.GetProperty("nodes") is { ValueKind: JsonValueKind.Array } nodes ? [.. nodes.EnumerateArray()] : [];
    }

    /// <returns>Its id.</returns>
    public Task<string> WriteSnapshotAsync(JsonNode snapshot, CancellationToken cancellationToken) =>
        writer.PutAsync(
            ResticFile.Snapshots,
            reader.Cipher.Seal(JsonSerializer.SerializeToUtf8Bytes(snapshot)),
            cancellationToken
        );

    /// <summary>Stores one pack for each type of blob, and then their index.</summary>
    /// <returns>The size of the packs.</returns>
    public async Task<long> WriteBlobsAsync(
        IEnumerable<(string Type, byte[] Content)> blobs,
        CancellationToken cancellationToken
    )
    {
        var packs = new JsonArray();
        var size = 0L;
        foreach (var same in blobs.GroupBy(blob => blob.Type, blob => blob.Content))
        {
            var (content, entries) = Pack(reader.Cipher, same.Key, same.DistinctBy(IdOf));
            var id = await writer.PutAsync(ResticFile.Data, content, cancellationToken);
            packs.Add(new JsonObject { ["id"] = id, ["blobs"] = entries });
            size += content.Length;
        }

        var index = JsonSerializer.SerializeToUtf8Bytes(new JsonObject { ["packs"] = packs });
        await writer.PutAsync(ResticFile.Index, reader.Cipher.Seal(index), cancellationToken);
        return size;
    }

    /// <returns>The pack, and its blobs for an index.</returns>
    public static (byte[] Content, JsonArray Entries) Pack(ResticCipher cipher, string type, IEnumerable<byte[]> blobs)
    {
        var content = new List<byte>();
        var header = new List<byte>();
        var entries = new JsonArray();
        foreach (var blob in blobs)
        {
            var stored = cipher.Seal(blob);
            header.AddRange([type == TreeBlob ? (byte)1 : (byte)0, .. LengthOf(stored), .. SHA256.HashData(blob)]);
            entries.Add(
                new JsonObject
                {
                    ["id"] = IdOf(blob),
                    ["type"] = type,
                    ["offset"] = content.Count,
                    ["length"] = stored.Length,
                }
            );
            content.AddRange(stored);
        }

        var trailer = cipher.Seal([.. header]);
        return ([.. content, .. trailer, .. LengthOf(trailer)], entries);
    }

    // Most trees that are edited were written by this backup, so its indexes are read first.
    private async Task<StoredBlob> FindTreeAsync(string id, CancellationToken cancellationToken) =>
        await SearchAsync(id, writer.Written.Keys.Where(file => file.Type == ResticFile.Index), cancellationToken)
        ?? await SearchAsync(
            id,
            (await reader.Files.ListAsync(ResticFile.Index, cancellationToken)).Keys,
            cancellationToken
        )
        ?? throw reader.Damaged($"no index has the tree {id}");

    private async Task<StoredBlob?> SearchAsync(
        string id,
        IEnumerable<ResticFile> indexes,
        CancellationToken cancellationToken
    )
    {
        foreach (var index in indexes)
        {
            if (_trees.ContainsKey(id))
            {
                break;
            }

            if (!_indexes.Add(index))
            {
                continue;
            }

            foreach (var pack in await reader.ReadIndexAsync(index, cancellationToken))
            {
                AddTrees(pack);
            }
        }

        return _trees.GetValueOrDefault(id);
    }

    private void AddTrees(IndexedPack pack)
    {
        foreach (var blob in pack.Blobs.Where(blob => blob.Type == TreeBlob))
        {
            if (Math.Max(blob.Length, blob.UncompressedLength) > MaxTreeBytes)
            {
                _tooLarge.Add(blob.Id);
            }

            _trees[blob.Id] = new StoredBlob(
                new(ResticFile.Data, pack.Id),
                blob.Offset,
                blob.Length,
                blob.UncompressedLength > 0
            );
        }
    }

    private static byte[] LengthOf(byte[] content)
    {
        var length = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(length, content.Length);
        return length;
    }
}
