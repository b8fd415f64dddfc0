using Amazon.S3;
using Amazon.S3.Model;
using Dr.Stores;

namespace Dr.Infrastructure.S3;

/// <summary>Locks objects, and reads each lock back to confirm it.</summary>
/// <remarks>RADOS Gateway silently drops the retention headers of multipart uploads, so those are locked afterwards.</remarks>
internal sealed class S3Locking(S3Requests requests, S3ObjectLock rule, TimeProvider clock)
{
    // why: stores keep whole seconds
    private static readonly TimeSpan Rounding = TimeSpan.FromSeconds(1);
    private volatile bool _bucketCanLock;
    private volatile bool _hasDefaultRetention;

    /// <summary>The lock to send with a new object, so that an interrupted put leaves none unlocked. Null if the bucket sets one itself.</summary>
    public ObjectLockRetention? ForNewObject =>
        _hasDefaultRetention ? null : new() { Mode = Mode, RetainUntilDate = (Until + Rounding).UtcDateTime };

    /// <summary>The end of a lock that starts now.</summary>
    public DateTimeOffset Until => clock.GetUtcNow().AddDays(rule.RetainDays);

    private ObjectLockRetentionMode Mode =>
        rule.Mode == S3LockMode.Compliance ? ObjectLockRetentionMode.Compliance : ObjectLockRetentionMode.Governance;

    /// <summary>Asked before the first byte is sent: a bucket without Object Lock can never get it.</summary>
    public async Task EnsureBucketCanLockAsync(CancellationToken cancellationToken)
    {
        if (_bucketCanLock)
        {
            return;
        }

        var request = new GetObjectLockConfigurationRequest { BucketName = requests.Bucket };
        try
        {
            var response = await requests.SendAsync(
                "read the lock configuration of",
                "the store",
                (client, token) => client.GetObjectLockConfigurationAsync(request, token),
                cancellationToken
            );
            _hasDefaultRetention =
                response.ObjectLockConfiguration?.Rule?.DefaultRetention is { Days: > 0 } or { Years: > 0 };
        }
        catch (StoreException error) when (error.Kind == StoreErrorKind.NotFound)
        {
            throw NotLocked("the bucket was made without Object Lock", error);
        }

        _bucketCanLock = true;
    }

    public async Task<DateTimeOffset?> FindAsync(string key, CancellationToken cancellationToken) =>
        EndOf(await ReadAsync(key, null, cancellationToken));

    /// <param name="version">Null for the current one.</param>
    /// <param name="keepsMode">Whether a governance lock stays one. Changing its mode takes a permission that Dr's accounts lack.</param>
    public async Task LockAsync(
        string key,
        string? version,
        DateTimeOffset until,
        bool keepsMode,
        CancellationToken cancellationToken
    )
    {
        var before = await ReadAsync(key, version, cancellationToken);
        var mode =
            EndOf(before) > clock.GetUtcNow() && (keepsMode || before!.Mode == ObjectLockRetentionMode.Compliance)
                ? before!.Mode
                : Mode;
        if (!IsEnough(before, mode, until))
        {
            await WriteAsync(key, version, mode, until, cancellationToken);
            var found = await ReadAsync(key, version, cancellationToken);
            if (!IsEnough(found, mode, until))
            {
                throw NotLocked(
                    $"{key} is {found?.Mode?.Value ?? "not locked"} until {found?.RetainUntilDate:u}, expected {mode} until {until:u}"
                );
            }
        }
    }

    private Task<PutObjectRetentionResponse> WriteAsync(
        string key,
        string? version,
        ObjectLockRetentionMode mode,
        DateTimeOffset until,
        CancellationToken cancellationToken
    )
    {
        var request = new PutObjectRetentionRequest
        {
            BucketName = requests.Bucket,
            Key = key,
            VersionId = version,
            Retention = new ObjectLockRetention { Mode = mode, RetainUntilDate = until.UtcDateTime },
        };
        return requests.SendAsync(
            "lock",
            key,
            (client, token) => client.PutObjectRetentionAsync(request, token),
            cancellationToken
        );
    }

    private async Task<ObjectLockRetention?> ReadAsync(string key, string? version, CancellationToken cancellationToken)
    {
        var request = new GetObjectRetentionRequest
        {
            BucketName = requests.Bucket,
            Key = key,
            VersionId = version,
        };
        try
        {
            var answer = await requests.SendAsync(
                "read the lock of",
                key,
                (client, token) => client.GetObjectRetentionAsync(request, token),
                cancellationToken
            );
            return answer.Retention;
        }
        catch (StoreException error) when (error.Kind == StoreErrorKind.NotFound)
        {
            // why: an object without a lock is answered with NoSuchObjectLockConfiguration
            return null;
        }
    }

    private static DateTimeOffset? EndOf(ObjectLockRetention? retention) =>
        retention?.RetainUntilDate is { } date ? new DateTimeOffset(date.ToUniversalTime()) : null;

    private static bool IsEnough(ObjectLockRetention? found, ObjectLockRetentionMode mode, DateTimeOffset until) =>
        EndOf(found) >= until - Rounding && (found!.Mode == mode || found.Mode == ObjectLockRetentionMode.Compliance);

    private StoreException NotLocked(string reason, Exception? error = null) =>
        new(
            StoreErrorKind.Failed,
            $"cannot lock objects in bucket {requests.Bucket}: {reason}",
            "create a new bucket with Object Lock enabled, or remove objectLock from the configuration",
            error
        );
}
