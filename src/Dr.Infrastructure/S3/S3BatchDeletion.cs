using Amazon.S3.Model;
using Dr.Stores;

namespace Dr.Infrastructure.S3;

/// <summary>Sends <c>DeleteObjects</c>.</summary>
internal static class S3BatchDeletion
{
    public static async Task<bool> TryAsync(
        S3Requests requests,
        IReadOnlyList<ObjectKey> keys,
        CancellationToken cancellationToken
    )
    {
        var request = new DeleteObjectsRequest
        {
            BucketName = requests.Bucket,
            Quiet = true,
            Objects = [.. keys.Select(key => new KeyVersion { Key = $"{key}" })],
        };
        try
        {
            var answer = await requests.SendOnceAsync(
                "delete",
                $"{keys[0]} and others",
                (client, stop) => client.DeleteObjectsAsync(request, stop),
                cancellationToken
            );
            return answer.DeleteErrors is not [_, ..];
        }
        catch (StoreException)
        {
            // Some servers lack the call, or the checksum that the SDK sends with it.
            return false;
        }
    }
}
