using Amazon.S3.Model;

namespace Dr.Infrastructure.S3;

/// <summary>Abandoned multipart uploads, which are invisible but still billed.</summary>
internal sealed class S3UnfinishedUploads(S3Requests requests)
{
    public async Task<int> AbortAsync(string prefix, DateTimeOffset startedBefore, CancellationToken cancellationToken)
    {
        var aborted = 0;
        ListMultipartUploadsResponse? page = null;
        do
        {
            page = await PageAsync(prefix, page, cancellationToken);
            var stale = (page.MultipartUploads ?? []).Where(upload => IsStale(upload, prefix, startedBefore)).ToList();
            foreach (var upload in stale)
            {
                await AbortAsync(upload, cancellationToken);
                aborted++;
            }
        } while (page.IsTruncated == true);

        return aborted;
    }

    // Check the prefix here too: if a server ignores it, Dr would abort other clients' uploads.
    private static bool IsStale(MultipartUpload upload, string prefix, DateTimeOffset startedBefore) =>
        upload.Key.StartsWith(prefix, StringComparison.Ordinal)
        && upload.Initiated is { } started
        && new DateTimeOffset(started.ToUniversalTime()) <= startedBefore;

    private Task<ListMultipartUploadsResponse> PageAsync(
        string prefix,
        ListMultipartUploadsResponse? previous,
        CancellationToken cancellationToken
    )
    {
        var request = new ListMultipartUploadsRequest
        {
            BucketName = requests.Bucket,
            Prefix = prefix,
            KeyMarker = previous?.NextKeyMarker,
            UploadIdMarker = previous?.NextUploadIdMarker,
        };
        return requests.SendAsync(
            "list unfinished uploads of",
            $"{prefix}*",
            (client, token) => client.ListMultipartUploadsAsync(request, token),
            cancellationToken
        );
    }

    private Task<AbortMultipartUploadResponse> AbortAsync(MultipartUpload upload, CancellationToken cancellationToken)
    {
        var request = new AbortMultipartUploadRequest
        {
            BucketName = requests.Bucket,
            Key = upload.Key,
            UploadId = upload.UploadId,
        };
        return requests.SendAsync(
            "abort the upload of",
            upload.Key,
            (client, token) => client.AbortMultipartUploadAsync(request, token),
            cancellationToken
        );
    }
}
