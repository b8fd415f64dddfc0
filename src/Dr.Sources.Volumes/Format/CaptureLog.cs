using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text.Json;
using Dr.Errors;
using Dr.Findings;
using Dr.Json;
using Dr.Modules.Sources;
using Dr.Signing;
using Dr.Stores;

namespace Dr.Sources.Volumes.Format;

/// <summary>Lists, reads and commits the captures of a cluster. Each is one object: a line of JSON, and a line with its signature.</summary>
public sealed class CaptureLog(IObjectReader reader, StoreLayout layout, IReadOnlyList<TrustedKey> trusted)
{
    private const int MaxSize = 64 << 20;
    private const int AtOnce = 8;

    public static CaptureLog Of(SourceStorage storage) => new(storage.Store, storage.Layout, storage.Trusted());

    /// <summary>By namespace, newest first.</summary>
    /// <param name="space">Null for all namespaces.</param>
    public async Task<ILookup<string, CaptureEntry>> ListAsync(string? space, CancellationToken cancellationToken) =>
        await reader
            .ListAsync(CaptureEntry.PrefixIn(layout) + (space is null ? "" : $"{space}/"), cancellationToken)
            .Select(stored => CaptureEntry.Parse(layout, stored.Key))
            .OfType<CaptureEntry>()
            .OrderByDescending(entry => entry.Id)
            .ToLookupAsync(entry => entry.Namespace, cancellationToken: cancellationToken);

    /// <returns>Null if it is gone or damaged, or if no trusted key has signed it under this key.</returns>
    public async Task<NamespaceCapture?> FindAsync(CaptureEntry entry, CancellationToken cancellationToken)
    {
        try
        {
            await using var stored = await reader.OpenAsync(entry.KeyIn(layout), 0, MaxSize, cancellationToken);
            using var content = new MemoryStream();
            await stored.CopyToAsync(content, cancellationToken);
            return Verify(entry, content.ToArray());
        }
        catch (Exception exception)
            when (exception is JsonException or IntegrityException or StoreException { Kind: StoreErrorKind.NotFound })
        {
            return null;
        }
    }

    /// <summary>The result of <see cref="FindAsync"/> for each entry, in their order.</summary>
    public async IAsyncEnumerable<(CaptureEntry Entry, NamespaceCapture? Capture)> FindAllAsync(
        IEnumerable<CaptureEntry> entries,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        foreach (var batch in entries.Chunk(AtOnce))
        {
            var captures = await Task.WhenAll(batch.Select(entry => FindAsync(entry, cancellationToken)));
            foreach (var pair in batch.Zip(captures))
            {
                yield return pair;
            }
        }
    }

    /// <summary>The namespaces whose <see cref="CapturePace"/> skips an hour of the schedule.</summary>
    public async Task<List<string>> ListNotDueAsync(DateTimeOffset hour, CancellationToken cancellationToken)
    {
        var newest = (await ListAsync(null, cancellationToken)).SelectMany(same =>
            same.Where(entry => entry.Kind != CaptureKind.Failed).Take(1)
        );
        return await FindAllAsync(newest, cancellationToken)
            .Where(last => last.Capture?.Pace?.IsDue(last.Entry, hour) == false)
            .Select(last => last.Entry.Namespace)
            .ToListAsync(cancellationToken);
    }

    /// <summary>Signs and stores a capture, and reads it back.</summary>
    public static async Task CommitAsync(
        SourceStorage storage,
        NamespaceCapture capture,
        CancellationToken cancellationToken
    )
    {
        var document = JsonSerializer.SerializeToUtf8Bytes(WithoutDetails(capture), DrJson.Line);
        byte[] content =
        [
            .. document,
            (byte)'\n',
            .. JsonSerializer.SerializeToUtf8Bytes(storage.Sign(document), DrJson.Line),
        ];
        var entry = EntryOf(capture, content);
        await storage.Store.PutAsync(entry.KeyIn(storage.Layout), new MemoryStream(content), cancellationToken);
        if (await Of(storage).FindAsync(entry, cancellationToken) is null)
        {
            throw new IntegrityException(
                $"{entry.KeyIn(storage.Layout)} in {storage.Store.Description} differs from what was just written",
                "do not rely on this store until its operator has found the cause"
            )
            {
                IsStoreFault = true,
            };
        }
    }

    private NamespaceCapture? Verify(CaptureEntry entry, byte[] content)
    {
        var document = content[..Math.Max(0, Array.IndexOf(content, (byte)'\n'))];
        var signature = JsonSerializer.Deserialize<byte[]>(content.AsSpan(document.Length));
        if (!trusted.Any(key => key.Verifies(document, signature)))
        {
            return null;
        }

        var capture = DocumentFormat.Parse<NamespaceCapture>(
            document,
            NamespaceCapture.FormatName,
            $"{entry.KeyIn(layout)}"
        );
        return capture.Cluster == layout.Cluster && EntryOf(capture, content) == entry ? capture : null;
    }

    private static CaptureEntry EntryOf(NamespaceCapture capture, byte[] content) =>
        new(
            capture.Namespace,
            capture.Id,
            capture.StartedAt,
            capture.CompletedAt,
            capture.Kind,
            Convert.ToHexStringLower(SHA256.HashData(content))
        );

    // The details of a finding may name files, and a capture is not encrypted.
    private static NamespaceCapture WithoutDetails(NamespaceCapture capture) =>
        capture with
        {
            Volumes = [.. capture.Volumes.Select(volume => volume with { Findings = WithoutDetails(volume.Findings) })],
            Findings = WithoutDetails(capture.Findings),
        };

    private static List<Finding> WithoutDetails(IEnumerable<Finding> findings) =>
        [.. findings.Select(finding => finding.Unsealed ?? finding)];
}
