using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Randomness;
using Dr.Sources.Volumes.Gateway;
using ZstdSharp;

namespace Dr.Sources.Volumes.Restic;

/// <summary>Decrypts a repository's indexes, snapshots and trees. A restic process for each would take half a second to derive the key.</summary>
internal sealed class ResticReader(ResticFiles files, ResticCipher cipher)
{
    // The first byte of a compressed snapshot or index.
    private const byte Compressed = 2;

    private static readonly JsonSerializerOptions s_index = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
    };

    public ResticFiles Files => files;

    public ResticCipher Cipher => cipher;

    /// <exception cref="DrException">The store failed, or restic cannot open the repository.</exception>
    public static async Task<ResticReader> OpenAsync(
        LocalRestic restic,
        IRandomSource random,
        CancellationToken cancellationToken
    )
    {
        var result = await restic.ReadAsync(["cat", "masterkey"], null, cancellationToken);
        return result.Succeeded
            ? new ResticReader(restic.Files, new ResticCipher(JsonNode.Parse(result.Output)!, random))
            : throw restic.Failure("read the master key", result);
    }

    /// <summary>The JSON of a snapshot.</summary>
    /// <exception cref="DrException">The store failed, or the file is damaged.</exception>
    public async Task<byte[]> ReadAsync(ResticFile file, CancellationToken cancellationToken)
    {
        var content = await DecryptAsync(file, 0, null, cancellationToken);
        return content[0] == Compressed ? Decompress(content[1..]) : content;
    }

    /// <summary>The packs of an index. Its JSON has several megabytes, so it is parsed as a stream.</summary>
    /// <exception cref="DrException">The store failed, or the file is damaged.</exception>
    public async Task<IReadOnlyList<IndexedPack>> ReadIndexAsync(ResticFile index, CancellationToken cancellationToken)
    {
        var content = await DecryptAsync(index, 0, null, cancellationToken);
        await using Stream json =
            content[0] == Compressed
                ? new DecompressionStream(new MemoryStream(content, 1, content.Length - 1))
                : new MemoryStream(content);
        return (await JsonSerializer.DeserializeAsync<IndexDocument>(json, s_index, cancellationToken))?.Packs ?? [];
    }

    /// <exception cref="DrException">The store failed, or the blob is damaged.</exception>
    public async Task<byte[]> ReadAsync(StoredBlob blob, CancellationToken cancellationToken)
    {
        var content = await DecryptAsync(blob.Pack, blob.Offset, blob.Length, cancellationToken);
        return blob.IsCompressed ? Decompress(content) : content;
    }

    /// <param name="stored">Its bytes in its pack.</param>
    /// <returns>Null if it is damaged.</returns>
    public byte[]? OpenBlob(byte[] stored, IndexedBlob blob)
    {
        if (cipher.Open(stored) is not { } plain)
        {
            return null;
        }

        var content = blob.UncompressedLength > 0 ? Decompress(plain) : plain;
        return Convert.ToHexStringLower(SHA256.HashData(content)) == blob.Id ? content : null;
    }

    public DrException Damaged(string problem) =>
        new(ErrorCode.Failed, $"cannot read {files.Description}: {problem}", ResticCheck.RepairHint);

    private async Task<byte[]> DecryptAsync(
        ResticFile file,
        long offset,
        long? count,
        CancellationToken cancellationToken
    )
    {
        await using var stored = await files.OpenAsync(file, offset, count, cancellationToken);
        return cipher.Open(await ResticFiles.ReadAllAsync(stored, cancellationToken))
            ?? throw Damaged($"{file} is damaged");
    }

    private static byte[] Decompress(byte[] content)
    {
        using var frames = new DecompressionStream(new MemoryStream(content));
        using var plain = new MemoryStream();
        frames.CopyTo(plain);
        return plain.ToArray();
    }

    private sealed record IndexDocument(IReadOnlyList<IndexedPack>? Packs);
}

internal sealed record IndexedPack(string Id, IReadOnlyList<IndexedBlob> Blobs);

/// <param name="UncompressedLength">0 if it is not compressed.</param>
internal sealed record IndexedBlob(string Id, string Type, long Offset, long Length, long UncompressedLength)
{
    public long ContentLength => UncompressedLength > 0 ? UncompressedLength : Length - ResticCipher.Overhead;
}

/// <summary>Where an index says that a blob is.</summary>
internal sealed record StoredBlob(ResticFile Pack, long Offset, long Length, bool IsCompressed);
