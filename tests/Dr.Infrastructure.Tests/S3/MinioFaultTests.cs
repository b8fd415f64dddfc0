using Dr.Stores;
using Dr.Testing.Servers;
using Dr.Testing.Stores;

namespace Dr.Infrastructure.Tests.S3;

/// <summary>Failures that are specific to MinIO.</summary>
public sealed class MinioFaultTests(SharedMinio shared)
{
    private static readonly byte[] Large = StoreExtensions.SomeBytes(11 << 20);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_interrupted_put_leaves_no_upload_because_no_sweep_would_find_it()
    {
        var options = await S3TestStores.BucketAsync(await shared.GetAsync(), objectLock: false, Cancellation);
        using var store = S3TestStores.Open(options);
        var source = new TinyReadsStream(Large, 60_000, new InvalidTimeZoneException());

        await Assert.ThrowsAsync<InvalidTimeZoneException>(() =>
            store.PutAsync(ObjectKey.Parse("dr/large"), source, Cancellation)
        );

        // why the whole key: MinIO lists uploads only for an exact key, not for a prefix
        using var client = S3TestStores.Client(options.Endpoint!);
        var left = await client.ListMultipartUploadsAsync(options.Bucket, "dr/large", Cancellation);
        Assert.Empty(left.MultipartUploads ?? []);
    }

    [Fact]
    public async Task A_full_disk_is_reported_as_full_and_works_again_once_space_is_freed()
    {
        await using var minio = await MinioServer.StartAsync("100m", Cancellation);
        using var store = S3TestStores.Open(await S3TestStores.BucketAsync(minio, objectLock: false, Cancellation));
        minio.Fill();

        var small = await Assert.ThrowsAsync<StoreException>(() => store.PutAsync("small", [1], Cancellation));
        var large = await Assert.ThrowsAsync<StoreException>(() => store.PutAsync("large", Large, Cancellation));
        minio.ReleaseSpace();
        await store.PutAsync("large", Large, Cancellation);

        Assert.Equal((StoreErrorKind.Full, StoreErrorKind.Full), (small.Kind, large.Kind));
        StoreExtensions.AssertSame(Large, await store.ReadAsync("large", Cancellation));
    }
}
