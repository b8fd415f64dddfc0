using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Dr.Segments;
using Dr.Stores;

namespace Dr.Infrastructure.S3;

/// <summary>A versioned bucket as it was at a time, as far as those versions still exist.</summary>
internal sealed class S3BucketAsOf(S3Requests requests, S3Reader reader, DateTimeOffset time)
{
    // Saves a listing for each read.
    private readonly ConcurrentDictionary<ObjectKey, ObjectVersion> _known = new();

    public async IAsyncEnumerable<ObjectEntry> ListAsync(
        string prefix,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        foreach (var (key, versions) in await new S3Versions(requests).ListAsync(prefix, cancellationToken))
        {
            if (versions.Find(version => version.At <= time) is { IsDeleteMarker: false } then)
            {
                _known[key] = then;
                yield return EntryOf(key, then);
            }
        }
    }

    public async Task<ObjectEntry?> FindAsync(ObjectKey key, CancellationToken cancellationToken) =>
        _known.TryGetValue(key, out var version)
            ? EntryOf(key, version)
            : await ListAsync($"{key}", cancellationToken)
                .FirstOrDefaultAsync(entry => entry.Key == key, cancellationToken);

    public async Task<Stream> OpenAsync(ObjectKey key, long offset, long? count, CancellationToken cancellationToken) =>
        await FindAsync(key, cancellationToken) is null
            ? throw new StoreException(
                StoreErrorKind.NotFound,
                $"cannot open {key} in bucket {requests.Bucket}: it has no version from {RestoreMoment.Text(time)}",
                "try another time with --store-as-of, or another point"
            )
            : await reader.OpenAsync(key, _known[key].Id, offset, count, cancellationToken);

    private static ObjectEntry EntryOf(ObjectKey key, ObjectVersion version) =>
        new(key, version.Size, version.At) { IsInArchiveClass = version.IsInArchiveClass };
}
