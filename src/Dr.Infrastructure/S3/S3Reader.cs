using System.Net;
using Amazon.S3;
using Amazon.S3.Model;
using Dr.Infrastructure.Retrying;
using Dr.Stores;

namespace Dr.Infrastructure.S3;

/// <summary>Reads ranges of objects. An interrupted response is resumed on the same version of the object.</summary>
internal sealed class S3Reader(S3Requests requests, S3Head head, RetryPolicy policy)
{
    /// <param name="version">Null for the current one.</param>
    public async Task<Stream> OpenAsync(
        ObjectKey key,
        string? version,
        long offset,
        long? count,
        CancellationToken cancellationToken
    )
    {
        if (count == 0)
        {
            return version is not null ? Stream.Null : await OpenNothingAsync(key, cancellationToken);
        }

        var name = key.ToString();
        var first = await requests.SendAsync(
            "open",
            name,
            (client, token) => GetAsync(client, name, version, offset, count, null, token),
            cancellationToken
        );
        return first is null
            ? Stream.Null
            : new ResumingReadStream(
                (done, token) => ReopenAsync(name, version, offset + done, count - done, first.ETag, token),
                new S3BodyStream(requests, name, first),
                policy,
                cancellationToken
            );
    }

    private async Task<Stream> OpenNothingAsync(ObjectKey key, CancellationToken cancellationToken) =>
        await head.FindAsync(key, cancellationToken) is not null
            ? Stream.Null
            : throw new StoreException(
                StoreErrorKind.NotFound,
                $"cannot open {key} in bucket {requests.Bucket}: there is no such object",
                "list the store to see which objects it holds"
            );

    private async Task<Stream> ReopenAsync(
        string name,
        string? version,
        long offset,
        long? count,
        string etag,
        CancellationToken cancellationToken
    )
    {
        var answer = await requests.SendOnceAsync(
            "resume reading",
            name,
            (client, token) => GetAsync(client, name, version, offset, count, etag, token),
            cancellationToken
        );
        return answer is not null
            ? new S3BodyStream(requests, name, answer)
            : throw new StoreException(
                StoreErrorKind.Failed,
                $"cannot resume reading {name} in bucket {requests.Bucket} at byte {offset}: the object is shorter now",
                "find out what modifies objects in the store, and verify its recovery points"
            );
    }

    /// <returns>Null if the range begins at or after the end.</returns>
    private async Task<GetObjectResponse?> GetAsync(
        IAmazonS3 client,
        string name,
        string? version,
        long offset,
        long? count,
        string? etag,
        CancellationToken cancellationToken
    )
    {
        var request = new GetObjectRequest
        {
            BucketName = requests.Bucket,
            Key = name,
            VersionId = version,
            EtagToMatch = etag,
            // Always set a range. Without one, the SDK checks an MD5 when the stream is closed, and its exception would hide Dr's damage report.
            ByteRange = new ByteRange(
                offset,
                count is { } limit && limit <= long.MaxValue - offset ? offset + limit - 1 : long.MaxValue
            ),
        };
        try
        {
            return RefuseForeign(name, await client.GetObjectAsync(request, cancellationToken));
        }
        catch (AmazonS3Exception error) when (error.StatusCode == HttpStatusCode.RequestedRangeNotSatisfiable)
        {
            return null;
        }
    }

    // A proxy whose backend is down may return its own page with 200, which would make a good object look damaged. S3 sends a request id.
    // The few servers that do not still send an ETag, and no object is an HTML page.
    private GetObjectResponse RefuseForeign(string name, GetObjectResponse answer)
    {
        var isPage = answer.Headers.ContentType?.StartsWith("text/html", StringComparison.OrdinalIgnoreCase) == true;
        if (!string.IsNullOrEmpty(answer.ResponseMetadata?.RequestId) || !(isPage || string.IsNullOrEmpty(answer.ETag)))
        {
            return answer;
        }

        answer.Dispose();
        throw new StoreException(
            StoreErrorKind.Unavailable,
            $"cannot read {name} in bucket {requests.Bucket}: the response did not come from the store",
            "check that the store is up behind its proxy or load balancer, and that the endpoint is correct"
        );
    }
}
