using Amazon.S3;
using Amazon.S3.Model;
using Dr.Infrastructure.S3;
using Dr.Retention;
using Dr.Stores;
using Dr.Testing;
using Dr.Testing.Points;
using Dr.Testing.Servers;
using Dr.Testing.Stores;

namespace Dr.Infrastructure.Tests.S3;

/// <summary>Deleting a locked object succeeds and only hides it, so a prune must check for locks first.</summary>
public abstract class S3PruneTests
{
    private static readonly RetentionPolicy s_newestAlone = new()
    {
        AtLeast = 1,
        Daily = 0,
        Weekly = 0,
        Monthly = 0,
        Yearly = 0,
    };

    protected static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>Creates a bucket and returns its owner's options.</summary>
    protected abstract Task<S3StoreOptions> BucketAsync(bool objectLock);

    [Fact]
    public async Task Points_with_a_locked_object_stay_intact_and_others_are_pruned()
    {
        var options = await BucketAsync(objectLock: true);
        using var store = S3TestStores.Open(options);
        using var fixture = new PointFixture(store);
        var points = await NightsAsync(fixture, 4);
        using var client = S3TestStores.Client(options.Endpoint!);
        await RetainAsync(client, options.Bucket, ArtifactOf(fixture, points[0]));
        await HoldAsync(client, options.Bucket, ArtifactOf(fixture, points[1]));

        var report = await fixture.Pruner(s_newestAlone).RunAsync(int.MaxValue, Cancellation);

        Assert.Equal([points[2]], report.Removed);
        Assert.Equal(
            [points[3], points[1], points[0]],
            (await fixture.Catalog.ListAsync(Cancellation)).Points.Select(entry => entry.Point.Id)
        );
        Assert.StartsWith("locked until ", Assert.Single(report.Plan.Decisions[^1].Reasons), StringComparison.Ordinal);
        Assert.Equal(["under a legal hold of the store"], report.Plan.Decisions[^2].Reasons);
        Assert.Equal(["prune.versions-stay"], report.Findings.Select(finding => finding.Code));
    }

    [Fact]
    public async Task With_objectLock_configured_a_pruned_point_leaves_no_old_versions()
    {
        var options = await BucketAsync(objectLock: true);
        using var store = S3TestStores.Open(options);
        using var fixture = new PointFixture(store);
        var points = await NightsAsync(fixture, 2);
        using var locking = S3TestStores.Open(options with { ObjectLock = new S3ObjectLock(S3LockMode.Governance, 3) });

        var report = await fixture.Pruner(s_newestAlone, locking).RunAsync(int.MaxValue, Cancellation);

        Assert.Equal([points[0]], report.Removed);
        Assert.Empty(report.Findings);
        using var client = S3TestStores.Client(options.Endpoint!);
        var left = await client.ListVersionsAsync(
            options.Bucket,
            $"{fixture.Layout.PointsPrefix}{points[0]}/",
            Cancellation
        );
        Assert.Empty(left.Versions ?? []);
    }

    [Fact]
    public async Task An_unversioned_bucket_has_no_locks_to_query()
    {
        using var store = S3TestStores.Open(await BucketAsync(objectLock: false));
        using var fixture = new PointFixture(store);
        var points = await NightsAsync(fixture, 2);

        var report = await fixture.Pruner(s_newestAlone).RunAsync(int.MaxValue, Cancellation);

        Assert.Equal([points[0]], report.Removed);
        Assert.Empty(report.Findings);
        Assert.DoesNotContain(
            await store.KeysAsync("", Cancellation),
            key => key.Contains($"/{points[0]}/", StringComparison.Ordinal)
        );
    }

    private static async Task<IReadOnlyList<RecoveryPointId>> NightsAsync(PointFixture fixture, int count)
    {
        var points = new List<RecoveryPointId>();
        for (var night = 0; night < count; night++)
        {
            points.Add((await fixture.PointAsync(new BytesSource("etcd", ("snapshot.db", [1, 2, 3])))).Id);
            fixture.Clock.Advance(TimeSpan.FromDays(1));
        }

        return points;
    }

    private static string ArtifactOf(PointFixture fixture, RecoveryPointId id) =>
        $"{fixture.Layout.InPoint(id, "snapshot.db" + StoreLayout.SealedSuffix)}";

    private static Task RetainAsync(AmazonS3Client client, string bucket, string key) =>
        client.PutObjectRetentionAsync(
            new PutObjectRetentionRequest
            {
                BucketName = bucket,
                Key = key,
                Retention = new ObjectLockRetention
                {
                    Mode = ObjectLockRetentionMode.Compliance,
                    RetainUntilDate = TimeProvider.System.GetUtcNow().AddDays(2).UtcDateTime,
                },
            },
            Cancellation
        );

    private static Task HoldAsync(AmazonS3Client client, string bucket, string key) =>
        client.PutObjectLegalHoldAsync(
            new PutObjectLegalHoldRequest
            {
                BucketName = bucket,
                Key = key,
                LegalHold = new ObjectLockLegalHold { Status = ObjectLockLegalHoldStatus.On },
            },
            Cancellation
        );
}

public sealed class MinioPruneTests(SharedMinio shared) : S3PruneTests
{
    protected override async Task<S3StoreOptions> BucketAsync(bool objectLock) =>
        await S3TestStores.BucketAsync(await shared.GetAsync(), objectLock, Cancellation);
}

[Slow]
public sealed class RadosPruneTests(SharedRadosGateway shared) : S3PruneTests
{
    protected override async Task<S3StoreOptions> BucketAsync(bool objectLock) =>
        await S3TestStores.BucketAsync(await shared.GetAsync(), objectLock, Cancellation);
}
