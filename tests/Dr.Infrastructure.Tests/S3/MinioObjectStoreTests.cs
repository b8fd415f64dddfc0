using Dr.Infrastructure.S3;
using Dr.Stores;
using Dr.Testing.Conformance;
using Dr.Testing.Servers;
using Dr.Testing.Stores;

namespace Dr.Infrastructure.Tests.S3;

/// <summary>Runs on MinIO, in buckets with versioning and Object Lock, as deploy/s3 requires. Every put is conditional.</summary>
public sealed class MinioObjectStoreTests(SharedMinio shared) : ObjectStoreConformance, IDisposable
{
    private S3ObjectStore? _store;

    protected override async ValueTask<IObjectStore> StoreAsync() =>
        _store = S3TestStores.Open(
            await S3TestStores.BucketAsync(await shared.GetAsync(), objectLock: true, Cancellation)
        );

    public void Dispose() => _store?.Dispose();
}
