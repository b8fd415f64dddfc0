using Amazon.S3;
using Amazon.S3.Model;
using Dr.Application.Checks;
using Dr.Errors;
using Dr.Infrastructure.S3;
using Dr.Stores;
using Dr.Testing;
using Dr.Testing.Points;
using Dr.Testing.Servers;
using Dr.Testing.Stores;

namespace Dr.Application.Tests.Configuration;

/// <summary>The guarantees of <c>objectLock</c> on each server that supports locks. The servers respond differently.</summary>
public abstract class S3ObjectLockTests
{
    protected static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>A new bucket, opened as its owner.</summary>
    protected abstract Task<S3StoreOptions> BucketAsync(bool objectLock);

    [Theory]
    [InlineData(1000, S3LockMode.Governance)]
    [InlineData(6 << 20, S3LockMode.Compliance)]
    public async Task An_object_is_locked_after_its_put_and_cannot_be_deleted(int size, S3LockMode mode)
    {
        var options = await BucketAsync(objectLock: true);
        using var store = S3TestStores.Open(Locking(options, mode));

        await store.PutAsync("kept", StoreExtensions.SomeBytes(size), Cancellation);

        using var client = S3TestStores.Client(options.Endpoint!);
        var found = await client.GetObjectRetentionAsync(
            new GetObjectRetentionRequest { BucketName = options.Bucket, Key = "kept" },
            Cancellation
        );
        Assert.Equal(mode.ToString(), found.Retention.Mode.Value, ignoreCase: true);
        var days = (
            found.Retention.RetainUntilDate!.Value.ToUniversalTime() - TimeProvider.System.GetUtcNow().UtcDateTime
        ).TotalDays;
        Assert.InRange(days, 2.99, 3.01);
        var error = await Assert.ThrowsAsync<StoreException>(() =>
            store.DeleteAsync(ObjectKey.Parse("kept"), Cancellation)
        );
        Assert.Equal(StoreErrorKind.Denied, error.Kind);
        Assert.Equal(size, (await store.ReadAsync("kept", Cancellation)).Length);
    }

    [Fact]
    public async Task A_longer_lock_by_the_bucket_is_left_as_it_is()
    {
        var options = await BucketAsync(objectLock: true);
        using var client = S3TestStores.Client(options.Endpoint!);
        var rule = new ObjectLockRule
        {
            DefaultRetention = new DefaultRetention { Mode = ObjectLockRetentionMode.Compliance, Days = 30 },
        };
        var lasting = new PutObjectLockConfigurationRequest
        {
            BucketName = options.Bucket,
            ObjectLockConfiguration = new ObjectLockConfiguration
            {
                ObjectLockEnabled = ObjectLockEnabled.Enabled,
                Rule = rule,
            },
        };
        await client.PutObjectLockConfigurationAsync(lasting, Cancellation);
        using var store = S3TestStores.Open(Locking(options, S3LockMode.Governance));

        await store.PutAsync("kept", [1], Cancellation);

        var found = await client.GetObjectRetentionAsync(
            new GetObjectRetentionRequest { BucketName = options.Bucket, Key = "kept" },
            Cancellation
        );
        Assert.True(
            found.Retention.RetainUntilDate!.Value.ToUniversalTime()
                > TimeProvider.System.GetUtcNow().AddDays(29).UtcDateTime
        );
    }

    [Fact]
    public async Task A_bucket_that_cannot_lock_is_refused_before_anything_is_sent()
    {
        using var store = S3TestStores.Open(Locking(await BucketAsync(objectLock: false), S3LockMode.Governance));
        var source = new TinyReadsStream(default, 1, new InvalidOperationException("the source was read"));

        var error = await Assert.ThrowsAsync<StoreException>(() =>
            store.PutAsync(ObjectKey.Parse("key"), source, Cancellation)
        );

        Assert.Contains("without Object Lock", error.Message, StringComparison.Ordinal);
        Assert.Contains("create a new bucket", error.Hint, StringComparison.Ordinal);
        Assert.Empty(await store.KeysAsync("", Cancellation));
    }

    private static S3StoreOptions Locking(S3StoreOptions options, S3LockMode mode) =>
        options with
        {
            ObjectLock = new S3ObjectLock(mode, 3),
        };
}

public sealed class MinioObjectLockTests(SharedMinio shared) : S3ObjectLockTests
{
    protected override async Task<S3StoreOptions> BucketAsync(bool objectLock) =>
        await S3TestStores.BucketAsync(await shared.GetAsync(), objectLock, Cancellation);
}

[Slow]
public sealed class RadosObjectLockTests(SharedRadosGateway shared) : S3ObjectLockTests
{
    [Fact]
    public async Task A_server_that_accepts_a_second_put_is_detected_and_the_hint_names_the_setting()
    {
        using var store = S3TestStores.Open(await BucketAsync(objectLock: true));
        using var fixture = new PointFixture(store);

        var error = await Assert.ThrowsAsync<DrException>(() =>
            new StoreProbe(store, fixture.Layout, fixture.Random).RunAsync(Cancellation)
        );

        Assert.Contains("`conditionalPuts: none`", error.Hint, StringComparison.Ordinal);
    }

    protected override async Task<S3StoreOptions> BucketAsync(bool objectLock) =>
        await S3TestStores.BucketAsync(await shared.GetAsync(), objectLock, Cancellation);
}
