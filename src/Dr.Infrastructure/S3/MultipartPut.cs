using Amazon.S3;
using Amazon.S3.Model;
using Dr.Stores;

namespace Dr.Infrastructure.S3;

/// <summary>Uploads an object of unknown length in parts. The object appears atomically.</summary>
internal sealed class MultipartPut(
    S3Requests requests,
    S3Head head,
    S3StoreOptions options,
    BlockPool blocks,
    SendBudget budget,
    TimeProvider clock
)
{
    private static readonly TimeSpan AbortTime = TimeSpan.FromSeconds(20);
    private bool IsConditional => options.EffectiveConditionalPuts == S3ConditionalPuts.All;

    /// <param name="first">The first part; disposed here.</param>
    /// <param name="content">What follows the first part.</param>
    /// <param name="mark">Marks the object as ours.</param>
    /// <param name="cancellationToken">The upload is aborted all the same.</param>
    /// <returns>The version that the store gave the object, if it keeps versions.</returns>
    public async Task<string?> RunAsync(
        ObjectKey key,
        PartBuffer first,
        Stream content,
        PutMark mark,
        CancellationToken cancellationToken
    )
    {
        await head.RefuseExistingAsync(key, cancellationToken);
        var upload = await BeginAsync(key, mark.Id, cancellationToken);
        try
        {
            var sender = new PartSender(requests, options, blocks, budget, key.ToString(), upload);
            var parts = await sender.SendAllAsync(first, content, cancellationToken);
            await CompleteAsync(key, upload, parts, mark, cancellationToken);
            return await BelieveAsync(key, parts, mark.Id, cancellationToken);
        }
        catch
        {
            await AbortAsync(key, upload);
            throw;
        }
    }

    private async Task<string> BeginAsync(ObjectKey key, string putId, CancellationToken cancellationToken)
    {
        var request = new InitiateMultipartUploadRequest
        {
            BucketName = requests.Bucket,
            Key = key.ToString(),
            ServerSideEncryptionMethod = requests.Encryption?.Method,
            ServerSideEncryptionKeyManagementServiceKeyId = requests.Encryption?.Key,
            ContentType = "application/octet-stream",
            Metadata = { [S3Head.PutIdHeader] = putId },
        };
        var answer = await requests.SendAsync(
            "begin the upload of",
            key.ToString(),
            (client, token) => client.InitiateMultipartUploadAsync(request, token),
            cancellationToken
        );
        return answer.UploadId;
    }

    private async Task CompleteAsync(
        ObjectKey key,
        string upload,
        IReadOnlyList<SentPart> parts,
        PutMark mark,
        CancellationToken cancellationToken
    )
    {
        if (!IsConditional)
        {
            await head.RefuseExistingAsync(key, cancellationToken);
        }

        var request = new CompleteMultipartUploadRequest
        {
            BucketName = requests.Bucket,
            Key = key.ToString(),
            UploadId = upload,
            PartETags = [.. parts.Select(part => new PartETag(part.Number, part.ETag))],
            IfNoneMatch = IsConditional ? "*" : null,
        };
        mark.MayExist = true;
        try
        {
            await requests.SendAsync(
                "complete the upload of",
                key.ToString(),
                (client, token) => CompleteOnceAsync(client, request, token),
                cancellationToken
            );
        }
        catch (StoreException error) when (error.Kind is StoreErrorKind.AlreadyExists or StoreErrorKind.Failed)
        {
            // The store may have completed an earlier attempt whose response was lost. The upload no longer exists then.
            if (await head.FindOwnAsync(key, mark.Id, cancellationToken) is null)
            {
                throw;
            }
        }
    }

    // Not retried: after this 409, S3 requires a new upload of all parts, and the content cannot be read again.
    private static async Task<CompleteMultipartUploadResponse> CompleteOnceAsync(
        IAmazonS3 client,
        CompleteMultipartUploadRequest request,
        CancellationToken cancellationToken
    )
    {
        try
        {
            // S3 sends 200 before it has assembled the parts, so a response that is cut short looks like a success.
            var response = await client.CompleteMultipartUploadAsync(request, cancellationToken);
            return !string.IsNullOrEmpty(response.ETag ?? response.Key)
                ? response
                : throw new StoreException(
                    StoreErrorKind.Unavailable,
                    $"cannot complete the upload of {request.Key} in bucket {request.BucketName}: the response has no result",
                    "try again later; if the error persists, check the store's status"
                );
        }
        catch (AmazonS3Exception error) when (error.ErrorCode == "ConditionalRequestConflict")
        {
            throw new StoreException(
                StoreErrorKind.Failed,
                $"cannot put {request.Key} in bucket {request.BucketName}: another request changed this key during the upload",
                "run the backup again, and check that the cluster has only one writer at a time",
                error
            );
        }
    }

    /// <summary>Checks that the finished object is from this put, and has the length that was sent.</summary>
    /// <remarks>Servers compute the ETag of a multipart object in different ways. Each part has its checksum, and callers read the object back.</remarks>
    private async Task<string?> BelieveAsync(
        ObjectKey key,
        IReadOnlyList<SentPart> parts,
        string putId,
        CancellationToken cancellationToken
    )
    {
        var found =
            await head.FindOwnAsync(key, putId, cancellationToken)
            ?? throw new StoreException(
                StoreErrorKind.AlreadyExists,
                $"cannot put {key} in bucket {requests.Bucket}: another writer replaced the object",
                "make sure that the cluster has only one writer at a time"
            );
        var length = parts.Sum(part => part.Length);
        if (found.ContentLength != length)
        {
            throw new StoreException(
                StoreErrorKind.Failed,
                $"cannot put {key} in bucket {requests.Bucket}: {length} bytes were sent, {found.ContentLength} are stored",
                "report this together with the version of the server"
            );
        }

        return found.VersionId;
    }

    private async Task AbortAsync(ObjectKey key, string upload)
    {
        using var limit = new CancellationTokenSource(AbortTime, clock);
        var request = new AbortMultipartUploadRequest
        {
            BucketName = requests.Bucket,
            Key = key.ToString(),
            UploadId = upload,
        };
        try
        {
            await requests.SendAsync(
                "abort the upload of",
                key.ToString(),
                (client, token) => client.AbortMultipartUploadAsync(request, token),
                limit.Token
            );
        }
        catch (Exception error) when (error is StoreException or OperationCanceledException)
        {
            // Report the original failure. A later backup sweeps what is left.
        }
    }
}
