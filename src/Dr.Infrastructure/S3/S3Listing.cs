using System.Runtime.CompilerServices;
using Amazon.S3;
using Amazon.S3.Model;
using Dr.Stores;

namespace Dr.Infrastructure.S3;

/// <summary>Lists page by page, and fails rather than return an incomplete listing.</summary>
internal sealed class S3Listing(S3Requests requests)
{
    public async IAsyncEnumerable<ObjectEntry> EntriesAsync(
        string prefix,
        string? after,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        // Sorted here because SeaweedFS lists a versioned bucket in a different order than S3, and callers rely on S3's.
        var all = new SortedDictionary<string, S3Object>(StringComparer.Ordinal);
        string? token = null;
        do
        {
            var page = await PageAsync(prefix, after, token, cancellationToken);
            foreach (var item in page.S3Objects ?? [])
            {
                Refuse(!all.TryAdd(item.Key, item), prefix, $"'{item.Key}' came twice");
            }

            var more = page.IsTruncated == true;
            Refuse(more && string.IsNullOrEmpty(page.NextContinuationToken), prefix, "no continuation token");
            token = more ? page.NextContinuationToken : null;
        } while (token is not null);

        foreach (var entry in EntriesOf(all.Values).Where(entry => string.CompareOrdinal($"{entry.Key}", after) > 0))
        {
            cancellationToken.ThrowIfCancellationRequested();
            yield return entry;
        }
    }

    /// <returns>Null if the response is not in S3's order, or has no key from which the next page could start.</returns>
    public async Task<ObjectPage?> FindPageAsync(string prefix, string after, CancellationToken cancellationToken)
    {
        var page = await PageAsync(prefix, after, null, cancellationToken);
        var items = page.S3Objects ?? [];
        var isLast = page.IsTruncated != true;
        var isOrdered = items
            .Select(item => item.Key)
            .Prepend(after)
            .Zip(items, (previous, item) => string.CompareOrdinal(previous, item.Key) < 0)
            .All(isAscending => isAscending);
        var entries = EntriesOf(items).ToList();
        return isOrdered && (isLast || entries.Count > 0) ? new ObjectPage(entries, isLast) : null;
    }

    private static IEnumerable<ObjectEntry> EntriesOf(IEnumerable<S3Object> items)
    {
        foreach (var item in items)
        {
            if (ObjectKey.TryParse(item.Key, out var key))
            {
                yield return new ObjectEntry(key, item.Size ?? 0, Utc(item.LastModified))
                {
                    IsInArchiveClass = IsArchiveClass(item.StorageClass),
                };
            }
        }
    }

    private Task<ListObjectsV2Response> PageAsync(
        string prefix,
        string? after,
        string? token,
        CancellationToken cancellationToken
    )
    {
        var request = new ListObjectsV2Request
        {
            BucketName = requests.Bucket,
            Prefix = prefix,
            StartAfter = token is null && after is not "" ? after : null,
            ContinuationToken = token,
        };
        return requests.SendAsync(
            "list",
            prefix.Length == 0 ? "objects" : $"{prefix}*",
            (client, stop) => client.ListObjectsV2Async(request, stop),
            cancellationToken
        );
    }

    // GLACIER_IR can be read at once. Intelligent-Tiering does not show its archive tiers in a listing.
    public static bool IsArchiveClass(S3StorageClass? storageClass) =>
        storageClass?.Value is "GLACIER" or "DEEP_ARCHIVE";

    public static DateTimeOffset Utc(DateTime? time) => new((time ?? default).ToUniversalTime());

    private void Refuse(bool broken, string prefix, string reason)
    {
        if (broken)
        {
            throw new StoreException(
                StoreErrorKind.Failed,
                $"cannot list {prefix}* in bucket {requests.Bucket}: the listing is incomplete: {reason}",
                "ask the store's operator to check its listings; nothing is pruned until they are complete"
            );
        }
    }
}
