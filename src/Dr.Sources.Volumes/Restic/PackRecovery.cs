using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Runs;
using Dr.Sources.Volumes.Gateway;

namespace Dr.Sources.Volumes.Restic;

/// <summary>
/// Indexes the packs that an interrupted backup has left, so that the next one does not upload their data again. restic itself
/// writes an index only every ten minutes.
/// </summary>
internal sealed class PackRecovery(LocalRestic restic, ResticWriter writer, IProgress<RunEvent> progress)
{
    private const int PacksPerIndex = 16;
    private const int IdSize = 32;

    // restic's own limit.
    private const int MaxHeaderSize = 16 << 20;

    /// <summary>Call it when every index has its pack list.</summary>
    public async Task RunAsync(string step, CancellationToken cancellationToken)
    {
        var packs = await restic.Files.ListAsync(ResticFile.Data, cancellationToken);
        foreach (var list in (await restic.Files.ListAsync(ResticFile.Packs, cancellationToken)).Keys)
        {
            (await PackList.ReadAsync(restic.Files, list, cancellationToken)).ForEach(entry =>
                packs.Remove(entry.Pack)
            );
        }

        var cipher = (await restic.ReaderAsync(cancellationToken)).Cipher;
        var done = 0L;
        foreach (var batch in packs.Chunk(PacksPerIndex))
        {
            var entries = new JsonArray();
            foreach (var (pack, size) in batch)
            {
                if (
                    await ReadHeaderAsync(pack, size, cancellationToken) is { } stored
                    && cipher.Open(stored) is { } header
                )
                {
                    entries.Add(new JsonObject { ["id"] = pack.Id, ["blobs"] = BlobsOf(header) });
                }

                done += size;
                progress.Report(new RunEvent(step, RunEventKind.Progressed, "", done, packs.Values.Sum()));
            }

            var index = JsonSerializer.SerializeToUtf8Bytes(new JsonObject { ["packs"] = entries });
            await writer.PutAsync(ResticFile.Index, cipher.Seal(index), cancellationToken);
        }
    }

    /// <returns>Null if the pack is damaged. The interrupted backup may not have read it back.</returns>
    private async Task<byte[]?> ReadHeaderAsync(ResticFile pack, long size, CancellationToken cancellationToken)
    {
        await using (
            var whole = new BufferedStream(await restic.Files.OpenAsync(pack, 0, null, cancellationToken), 1 << 16)
        )
        {
            if (
                size < sizeof(int)
                || Digest.FromHash(await SHA256.HashDataAsync(whole, cancellationToken)) != pack.Digest
            )
            {
                return null;
            }
        }

        var end = size - sizeof(int);
        var length = BinaryPrimitives.ReadInt32LittleEndian(await ReadAsync(pack, end, sizeof(int), cancellationToken));
        return length is > 0 and <= MaxHeaderSize && length <= end
            ? await ReadAsync(pack, end - length, length, cancellationToken)
            : null;
    }

    private async Task<byte[]> ReadAsync(ResticFile pack, long offset, int count, CancellationToken cancellationToken)
    {
        var bytes = new byte[count];
        await using var stored = await restic.Files.OpenAsync(pack, offset, count, cancellationToken);
        await stored.ReadExactlyAsync(bytes, cancellationToken);
        return bytes;
    }

    // An entry has a type, a stored length, for a compressed blob its plain length, and an id.
    private static JsonArray BlobsOf(byte[] header)
    {
        const int Tree = 1;
        const int Compressed = 2;
        using var reader = new BinaryReader(new MemoryStream(header));
        var blobs = new JsonArray();
        var offset = 0L;
        while (reader.BaseStream.Position < header.Length)
        {
            var type = reader.ReadByte();
            var length = reader.ReadUInt32();
            var blob = new JsonObject
            {
                ["type"] = (type & Tree) == 0 ? "data" : "tree",
                ["offset"] = offset,
                ["length"] = length,
            };
            if ((type & Compressed) != 0)
            {
                blob["uncompressed_length"] = reader.ReadUInt32();
            }

            blob["id"] = Convert.ToHexStringLower(reader.ReadBytes(IdSize));
            blobs.Add(blob);
            offset += length;
        }

        return blobs;
    }
}
