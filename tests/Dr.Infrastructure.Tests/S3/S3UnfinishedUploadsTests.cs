using Amazon.S3;
using Amazon.S3.Model;
using Dr.Testing;
using Dr.Testing.Points;
using Dr.Testing.Servers;
using Dr.Testing.Stores;

namespace Dr.Infrastructure.Tests.S3;

[Slow]
public sealed class S3UnfinishedUploadsTests(SharedRadosGateway shared)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Uploads_that_a_killed_run_left_are_aborted_when_old_enough_and_under_the_prefix()
    {
        var gateway = await shared.GetAsync();
        var bucket = await gateway.CreateBucketAsync(cancellationToken: Cancellation);
        using var client = gateway.CreateClient();
        await BeginAsync(client, bucket, "ours/a", "ours/b", "theirs/c");

        using var store = S3TestStores.Open(S3TestStores.Options(gateway, bucket));
        Assert.Empty(await store.KeysAsync("", Cancellation));
        Assert.Equal(0, await store.SweepUnfinishedPutsAsync("ours/", TimeSpan.FromDays(1), Cancellation));

        // why: a negative age makes every upload old enough without waiting
        Assert.Equal(2, await store.SweepUnfinishedPutsAsync("ours/", TimeSpan.FromDays(-1), Cancellation));

        var left = await client.ListMultipartUploadsAsync(bucket, Cancellation);
        Assert.Equal("theirs/c", Assert.Single(left.MultipartUploads).Key);
    }

    [Fact]
    public async Task A_backup_aborts_uploads_left_by_a_run_killed_a_day_ago()
    {
        var gateway = await shared.GetAsync();
        var bucket = await gateway.CreateBucketAsync(cancellationToken: Cancellation);
        using var client = gateway.CreateClient();
        await BeginAsync(client, bucket, "dr/production/points/killed", "dr/another/points/at-work");
        using var store = S3TestStores.Open(S3TestStores.Options(gateway, bucket), new TwoDaysOn());
        using var fixture = new PointFixture(store);

        var point = await fixture.PointAsync(new BytesSource("etcd", ("etcd/snapshot.db", [1, 2, 3])));

        Assert.Empty(point.Manifest.Findings);
        var left = await client.ListMultipartUploadsAsync(bucket, Cancellation);
        Assert.Equal("dr/another/points/at-work", Assert.Single(left.MultipartUploads).Key);
    }

    [Fact]
    public async Task A_backup_succeeds_without_permission_to_list_unfinished_uploads()
    {
        var gateway = await shared.GetAsync();
        var bucket = await gateway.CreateBucketAsync(cancellationToken: Cancellation);
        using var client = gateway.CreateClient();
        await client.PutBucketPolicyAsync(bucket, NoLooking(bucket), Cancellation);
        using var store = S3TestStores.Open(S3TestStores.Options(gateway, bucket));
        using var fixture = new PointFixture(store);

        var point = await fixture.PointAsync(new BytesSource("etcd", ("etcd/snapshot.db", [1, 2, 3])));

        var remark = Assert.Single(point.Manifest.Findings);
        Assert.Equal(("store.unfinished-puts", false), (remark.Code, remark.IsDegrading));
    }

    private static string NoLooking(string bucket) =>
        $$"""
            {"Version":"2012-10-17","Statement":[{"Effect":"Deny","Principal":"*","Action":["s3:ListBucketMultipartUploads"],
            "Resource":["arn:aws:s3:::{{bucket}}"]}]}
            """;

    private static async Task BeginAsync(AmazonS3Client client, string bucket, params string[] keys)
    {
        foreach (var key in keys)
        {
            var upload = await client.InitiateMultipartUploadAsync(bucket, key, Cancellation);
            var part = new UploadPartRequest
            {
                BucketName = bucket,
                Key = key,
                UploadId = upload.UploadId,
                PartNumber = 1,
                InputStream = new MemoryStream(new byte[100]),
            };
            await client.UploadPartAsync(part, Cancellation);
        }
    }

    private sealed class TwoDaysOn : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + TimeSpan.FromDays(2);
    }
}
