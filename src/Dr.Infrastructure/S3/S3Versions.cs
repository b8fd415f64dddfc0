using Amazon.S3.Model;
using Dr.Stores;

namespace Dr.Infrastructure.S3;

/// <summary>Lists the versions and delete markers of a bucket, and fails rather than return an incomplete listing.</summary>
internal sealed class S3Versions(S3Requests requests)
{
    /// <returns>By key, in ordinal order; the versions of each key newest first.</returns>
    public async Task<List<(ObjectKey Key, List<ObjectVersion> Versions)>> ListAsync(
        string prefix,
        CancellationToken cancellationToken
    )
    {
        var all = new List<(string Key, ObjectVersion Version)>();
        ListVersionsResponse? page = null;
        do
        {
            page = await PageAsync(prefix, page, cancellationToken);
            all.AddRange(
                (page.Versions ?? []).Select(item =>
                    (
                        item.Key,
                        new ObjectVersion(
                            item.VersionId ?? "null",
                            S3Listing.Utc(item.LastModified),
                            item.IsDeleteMarker == true,
                            item.Size ?? 0,
                            item.ETag,
                            S3Listing.IsArchiveClass(item.StorageClass)
                        )
                    )
                )
            );
        } while (page.IsTruncated == true);

        // The sort is stable, and the server lists versions of the same second newest first.
        return
        [
            .. all.GroupBy(item => item.Key, item => item.Version)
                .Where(same => ObjectKey.TryParse(same.Key, out _))
                .OrderBy(same => same.Key, StringComparer.Ordinal)
                .Select(same => (ObjectKey.Parse(same.Key), same.OrderByDescending(version => version.At).ToList())),
        ];
    }

    private async Task<ListVersionsResponse> PageAsync(
        string prefix,
        ListVersionsResponse? previous,
        CancellationToken cancellationToken
    )
    {
        var request = new ListVersionsRequest
        {
            BucketName = requests.Bucket,
            Prefix = prefix,
            KeyMarker = previous?.NextKeyMarker,
            VersionIdMarker = string.IsNullOrEmpty(previous?.NextVersionIdMarker) ? null : previous.NextVersionIdMarker,
        };
        var page = await requests.SendAsync(
            "list the versions of",
            $"{prefix}*",
            (client, token) => client.ListVersionsAsync(request, token),
            cancellationToken
        );
        return page.IsTruncated == true && string.IsNullOrEmpty(page.NextKeyMarker)
            ? throw new StoreException(
                StoreErrorKind.Failed,
                $"cannot list the versions of {prefix}* in bucket {requests.Bucket}: the listing is incomplete",
                "ask the store's operator to check its listings"
            )
            : page;
    }
}

/// <summary>One version of an object, or a delete marker.</summary>
internal sealed record ObjectVersion(
    string Id,
    DateTimeOffset At,
    bool IsDeleteMarker,
    long Size,
    string? ETag,
    bool IsInArchiveClass
);
