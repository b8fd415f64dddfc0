using System.Net;
using Amazon.S3;
using Amazon.S3.Model;
using Dr.Stores;

namespace Dr.Infrastructure.S3;

/// <summary>Reads an object's metadata, and distinguishes a missing object from a missing bucket.</summary>
internal sealed class S3Head(S3Requests requests)
{
    /// <summary>Every put marks its object with a unique id, to distinguish a lost response from a lost race.</summary>
    public const string PutIdHeader = "dr-put";

    private volatile bool _bucketSeen;

    public async Task<GetObjectMetadataResponse?> FindAsync(ObjectKey key, CancellationToken cancellationToken)
    {
        var request = new GetObjectMetadataRequest { BucketName = requests.Bucket, Key = key.ToString() };
        var found = await requests.SendAsync(
            "look at",
            key.ToString(),
            (client, token) => AskAsync(client, request, token),
            cancellationToken
        );
        if (found is null)
        {
            await EnsureBucketAsync(cancellationToken);
        }

        return found;
    }

    /// <summary>Null if the object is missing or is from another put.</summary>
    public async Task<GetObjectMetadataResponse?> FindOwnAsync(
        ObjectKey key,
        string putId,
        CancellationToken cancellationToken
    ) => await FindAsync(key, cancellationToken) is { } found && found.Metadata[PutIdHeader] == putId ? found : null;

    public async Task RefuseExistingAsync(ObjectKey key, CancellationToken cancellationToken)
    {
        if (await FindAsync(key, cancellationToken) is not null)
        {
            throw new StoreException(
                StoreErrorKind.AlreadyExists,
                $"cannot put {key} in bucket {requests.Bucket}: it exists, and objects are written once",
                "use another key"
            );
        }
    }

    private static async Task<GetObjectMetadataResponse?> AskAsync(
        IAmazonS3 client,
        GetObjectMetadataRequest request,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await client.GetObjectMetadataAsync(request, cancellationToken);
        }
        catch (AmazonS3Exception error) when (error.StatusCode == HttpStatusCode.NotFound)
        {
            return null;
        }
    }

    // HEAD has no body, so a missing bucket looks like a missing object. A listing distinguishes them.
    private async Task EnsureBucketAsync(CancellationToken cancellationToken)
    {
        if (!_bucketSeen)
        {
            var request = new ListObjectsV2Request { BucketName = requests.Bucket, MaxKeys = 1 };
            await requests.SendAsync(
                "list",
                "objects",
                (client, token) => client.ListObjectsV2Async(request, token),
                cancellationToken
            );
            _bucketSeen = true;
        }
    }
}
