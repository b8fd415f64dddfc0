using System.Net;
using Amazon.S3;
using Amazon.S3.Model;
using Dr.Application.Checks;
using Dr.Catalogs;
using Dr.Copies;
using Dr.Errors;
using Dr.Infrastructure.S3;
using Dr.Retention;
using Dr.Testing.Points;
using Dr.Testing.Servers;
using Dr.Testing.Stores;

namespace Dr.Application.Tests.Configuration;

/// <summary>Versions, locks and rules of a real bucket. A proxy gives the responses that only hosted servers send.</summary>
public sealed class HostedBucketTests(SharedMinio minio)
{
    private static readonly S3ObjectLock s_week = new(S3LockMode.Governance, 7);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private static BytesSource Etcd => new("etcd", ("etcd/snapshot.db", [1, 2, 3]));

    [Theory]
    [InlineData(true, "")]
    [InlineData(false, "etcd/")]
    public async Task A_deleted_or_overwritten_point_is_found_and_read_as_it_was(bool deletes, string part)
    {
        var bucket = await BucketAsync() with { ObjectLock = s_week };
        using var store = S3TestStores.Open(bucket);
        using var owner = new BucketOwner(bucket);
        using var lab = new PointFixture(store);
        var point = await lab.PointAsync(Etcd);
        var keys = await store.KeysAsync(lab.Layout.PointsPrefix, Cancellation);
        var snapshot = await store.ReadAsync(keys.Single(key => key.Contains("snapshot")), Cancellation);
        Assert.Null(await store.FindHiddenAsync(lab.Layout, _ => true, Cancellation));

        await owner.WipeAsync($"{lab.Layout.PointsPrefix}{point.Id}/{part}", deletes);
        var hidden = await store.FindHiddenAsync(lab.Layout, _ => true, Cancellation);
        using var before = S3TestStores.Open(bucket with { AsOf = hidden!.IntactAt });

        Assert.Equal([point.Id], hidden.Ids);
        Assert.Equal(snapshot, await before.ReadAsync(keys.Single(key => key.Contains("snapshot")), Cancellation));
        Assert.Equal(keys, await before.KeysAsync(lab.Layout.PointsPrefix, Cancellation));
        Assert.Equal(
            [point.Id],
            (await new Catalog(before, lab.Layout, [lab.SigningKey.Public]).ListAsync(Cancellation)).Ids
        );
        Assert.Equal(
            ErrorCode.Usage,
            (await Assert.ThrowsAsync<DrException>(() => before.PutAsync("new", [1], Cancellation))).Code
        );
    }

    [Fact]
    public async Task A_resumed_copy_locks_what_the_interrupted_one_left_for_as_long_as_the_manifest()
    {
        var bucket = await BucketAsync();
        using var unlocked = S3TestStores.Open(bucket);
        using var target = S3TestStores.Open(bucket with { ObjectLock = s_week });
        using var owner = new BucketOwner(bucket);
        using var lab = new PointFixture();
        var point = await lab.PointAsync(Etcd);
        var manifest = $"{lab.Layout.Manifest(point.Id)}";
        foreach (var key in (await lab.Store.KeysAsync(lab.Layout.PointsPrefix, Cancellation)).Except([manifest]))
        {
            await unlocked.PutAsync(key, await lab.Store.ReadAsync(key, Cancellation), Cancellation);
        }

        var objects = new ObjectCopier(lab.Store, lab.Layout, target, lab.Layout, [lab.SigningKey.Public], lab.Silent);
        await new PointCopier(objects, new RetentionPolicy(), lab.Leases(target), TimeProvider.System)
        {
            TargetName = "offsite",
        }.RunAsync(Cancellation);

        Assert.Equal(0, await owner.DeleteVersionsAsync());
        Assert.True(
            await owner.LockOfAsync($"{lab.Layout.InPoint(point.Id, point.Manifest.Artifacts[0].Key)}")
                >= await owner.LockOfAsync(manifest)
        );
    }

    [Fact]
    public async Task Check_reports_a_default_retention_and_lifecycle_rules_that_conflict_and_accepts_the_shipped_rule()
    {
        var bucket = await BucketAsync();
        using var store = S3TestStores.Open(bucket with { ObjectLock = s_week });
        using var owner = new BucketOwner(bucket);
        using var lab = new PointFixture(store);
        var shipped = await File.ReadAllTextAsync(Path.Combine(Lab.Root, "deploy/s3/lifecycle.json"), Cancellation);
        (
            await (await minio.GetAsync()).AskAsync(["ilm", "import", $"dr/{bucket.Bucket}"], Cancellation, shipped)
        ).Succeeded();
        Assert.Empty(await store.CheckRulesAsync(lab.Layout, Cancellation));

        await owner.Client.PutLifecycleConfigurationAsync(
            bucket.Bucket,
            new LifecycleConfiguration { Rules = [Expiry("dr/"), Expiry("logs/")] },
            Cancellation
        );
        var rule = new ObjectLockRule
        {
            DefaultRetention = new() { Mode = ObjectLockRetentionMode.Governance, Days = 30 },
        };
        await owner.Client.PutObjectLockConfigurationAsync(
            new()
            {
                BucketName = bucket.Bucket,
                ObjectLockConfiguration = new() { ObjectLockEnabled = ObjectLockEnabled.Enabled, Rule = rule },
            },
            Cancellation
        );

        var findings = await store.CheckRulesAsync(lab.Layout, Cancellation);
        Assert.Equal(["store.default-retention", "store.lifecycle-rule"], findings.Select(finding => finding.Code));
        Assert.Contains("'dr/'", findings[1].Message, StringComparison.Ordinal);

        static LifecycleRule Expiry(string prefix) =>
            new()
            {
                Id = prefix,
                Status = LifecycleRuleStatus.Enabled,
                Filter = new() { LifecycleFilterPredicate = new LifecyclePrefixPredicate { Prefix = prefix } },
                Expiration = new() { Days = 90 },
            };
    }

    [Theory]
    [InlineData("")]
    [InlineData("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n   ")]
    [InlineData("<CompleteMultipartUploadResult></CompleteMultipartUploadResult>")]
    public async Task Check_tries_a_multipart_upload_and_a_completion_without_a_result_is_retried(string body)
    {
        var bucket = await BucketAsync();
        await using var proxy = FaultProxy.BeforeHttp(bucket.Endpoint!);
        using var store = S3TestStores.Open(bucket with { Endpoint = new Uri($"http://{proxy.Address}") });
        using var lab = new PointFixture(store);
        proxy.Add(
            ProxyFault.Answer(
                HttpStatusCode.OK,
                when: request => request.Method == "POST" && request.Target.Contains("uploadId"),
                body: body
            )
        );

        await new StoreProbe(store, lab.Layout, lab.Random).RunAsync(Cancellation);

        proxy.AssertAllExercised();
    }

    [Fact]
    public async Task A_server_that_computes_multipart_etags_differently_stores_a_large_object()
    {
        var bucket = await BucketAsync();
        await using var proxy = FaultProxy.BeforeHttp(bucket.Endpoint!);
        using var store = S3TestStores.Open(
            bucket with
            {
                Endpoint = new Uri($"http://{proxy.Address}"),
                PartSize = 5 << 20,
            }
        );
        proxy.Add(ProxyFault.Replace("[0-9a-f]{32}(?=-2[\"&])", new string('0', 32)));
        var content = StoreExtensions.SomeBytes(6 << 20);

        await store.PutAsync("large", content, Cancellation);

        proxy.AssertAllExercised();
        Assert.Equal(content, await store.ReadAsync("large", Cancellation));
    }

    [Fact]
    public async Task A_point_in_an_archive_class_is_archived_until_it_is_retrieved()
    {
        var bucket = await BucketAsync();
        await using var proxy = FaultProxy.BeforeHttp(bucket.Endpoint!);
        using var store = S3TestStores.Open(bucket with { Endpoint = new Uri($"http://{proxy.Address}") });
        using var lab = new PointFixture(store);
        var point = await lab.PointAsync(Etcd);
        var entries = await store.ListAsync(lab.Layout.PointsPrefix, Cancellation).ToListAsync(Cancellation);
        var listing = string.Concat(
            entries.Select(entry =>
                $"<Contents><Key>{entry.Key}</Key><Size>{entry.Size}</Size><LastModified>2026-01-01T00:00:00Z</LastModified>"
                + $"<StorageClass>{($"{entry.Key}".Contains("snapshot") ? "DEEP_ARCHIVE" : "STANDARD")}</StorageClass></Contents>"
            )
        );
        proxy.Add(
            ProxyFault.Answer(
                HttpStatusCode.OK,
                2,
                when: request => request.Target.Contains("list-type") && request.Target.Contains("points"),
                body: $"<ListBucketResult>{listing}</ListBucketResult>"
            )
        );
        proxy.Add(
            ProxyFault.Answer(
                HttpStatusCode.Forbidden,
                when: request => request.Target.Contains("snapshot"),
                body: "<Error><Code>InvalidObjectState</Code><Message>archived</Message></Error>"
            )
        );

        var archived = (await lab.Catalog.ListAsync(Cancellation)).Points.Single().Archived;
        var retrieved = (await lab.Catalog.ListAsync(Cancellation)).Points.Single().Archived;

        Assert.Equal((lab.Layout.InPoint(point.Id, point.Manifest.Artifacts[0].Key), null), (archived, retrieved));
    }

    private async Task<S3StoreOptions> BucketAsync() =>
        await S3TestStores.BucketAsync(await minio.GetAsync(), objectLock: true, Cancellation);
}
