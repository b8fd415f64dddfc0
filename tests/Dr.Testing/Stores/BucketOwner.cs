using Amazon.S3;
using Amazon.S3.Model;
using Dr.Infrastructure.S3;
using Xunit;

namespace Dr.Testing.Stores;

/// <summary>Operations of a test bucket's owner, through the plain SDK client.</summary>
public sealed class BucketOwner(S3StoreOptions bucket) : IDisposable
{
    public AmazonS3Client Client { get; } = S3TestStores.Client(bucket.Endpoint!);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async Task<List<S3ObjectVersion>> VersionsAsync(string prefix = "") =>
        await Client
            .Paginators.ListVersions(new ListVersionsRequest { BucketName = bucket.Bucket, Prefix = prefix })
            .Versions.Where(version => version.IsDeleteMarker != true)
            .ToListAsync(Cancellation);

    /// <summary>The server's clock cannot be advanced, so this removes the governance locks that would have ended by then.</summary>
    public async Task ExpireLocksAsync(DateTimeOffset now)
    {
        foreach (var version in await VersionsAsync())
        {
            if (
                await LockOfAsync(version.Key, version.VersionId) is { } until
                && until <= now
                && until > DateTimeOffset.UtcNow
            )
            {
                var request = new PutObjectRetentionRequest
                {
                    BucketName = bucket.Bucket,
                    Key = version.Key,
                    VersionId = version.VersionId,
                    BypassGovernanceRetention = true,
                    Retention = new ObjectLockRetention(),
                };
                await Client.PutObjectRetentionAsync(request, Cancellation);
            }
        }
    }

    public async Task<DateTimeOffset?> LockOfAsync(string key, string? version = null) =>
        (
            await Client.GetObjectMetadataAsync(bucket.Bucket, key, version, Cancellation)
        ).ObjectLockRetainUntilDate?.ToUniversalTime();

    /// <returns>How many versions the server let it delete.</returns>
    public async Task<int> DeleteVersionsAsync()
    {
        var deleted = 0;
        foreach (var version in await VersionsAsync())
        {
            var refusal = await Record.ExceptionAsync(() =>
                Client.DeleteObjectAsync(bucket.Bucket, version.Key, version.VersionId, Cancellation)
            );
            deleted += refusal is null ? 1 : 0;
        }

        return deleted;
    }

    /// <summary>Overwrites every key, and then deletes it.</summary>
    public async Task WipeAsync(string prefix = "", bool deletes = true)
    {
        foreach (var key in (await VersionsAsync(prefix)).Select(version => version.Key).Distinct().Reverse())
        {
            await Client.PutObjectAsync(
                new PutObjectRequest
                {
                    BucketName = bucket.Bucket,
                    Key = key,
                    ContentBody = "ransom",
                },
                Cancellation
            );
            if (deletes)
            {
                await Client.DeleteObjectAsync(bucket.Bucket, key, Cancellation);
            }
        }
    }

    public void Dispose() => Client.Dispose();
}
