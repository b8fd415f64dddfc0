using System.Collections.Concurrent;
using System.Net;
using Dr.Catalogs;
using Dr.Manifests;
using Dr.Proofs;
using Dr.Testing;
using Dr.Testing.Points;
using Dr.Testing.Servers;
using Dr.Testing.Stores;
using Dr.Verification;

namespace Dr.Infrastructure.Tests.S3;

/// <summary>The S3 requests that it takes to list a bucket's points every few minutes.</summary>
[Slow]
public sealed class S3CatalogTests(SharedRadosGateway shared)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_second_scan_needs_only_listings_and_detects_new_deleted_and_changed_objects()
    {
        var gateway = await shared.GetAsync();
        var bucket = await gateway.CreateBucketAsync(cancellationToken: Cancellation);
        await using var proxy = FaultProxy.BeforeHttp(gateway.Endpoint);
        var read = new ConcurrentQueue<string>();
        proxy.Add(ProxyFault.Answer(HttpStatusCode.Gone, when: request => Note(request, read)));
        using var direct = S3TestStores.Open(S3TestStores.Options(gateway, bucket));
        using var watched = S3TestStores.Open(
            S3TestStores.Options(gateway, bucket, new Uri($"http://{proxy.Address}"))
        );
        using var fixture = new PointFixture(direct);
        var points = new List<RecoveryPoint>();
        for (var night = 0; night < 3; night++)
        {
            points.Add(await fixture.PointAsync(new BytesSource("etcd", ("etcd/snapshot.db", [1, 2, 3]))));
            fixture.Clock.Advance(TimeSpan.FromDays(1));
        }

        var catalog = new Catalog(watched, fixture.Layout, [fixture.SigningKey.Public]);
        var (first, documents) = await InspectAsync();
        // each backup writes a manifest and a proof, each with a signature
        Assert.Equal((3, 12), (first.Points.Count, documents));
        (_, documents) = await InspectAsync();
        Assert.Equal(0, documents);

        await ProveAsync(fixture, points[2]);
        (var proven, documents) = await InspectAsync();
        Assert.Equal((PointState.Proven, 6), (proven.Points[0].State, documents));

        await direct.DeleteAsync(fixture.Layout.Manifest(points[0].Id), Cancellation);
        await direct.DeleteAsync(fixture.Layout.Manifest(points[1].Id), Cancellation);
        await direct.PutAsync(fixture.Layout.Manifest(points[1].Id), new MemoryStream([1, 2, 3]), Cancellation);
        (var changed, documents) = await InspectAsync();
        Assert.Equal([points[2].Id], changed.Points.Select(entry => entry.Point.Id));
        Assert.Equal([points[0].Id], changed.Lost);
        Assert.Equal([$"{points[1].Id}", $"{points[0].Id}"], changed.Findings.Select(finding => finding.Subject));
        Assert.Equal(2, documents);

        async Task<(CatalogListing Listing, int Documents)> InspectAsync()
        {
            read.Clear();
            var listing = await catalog.ListAsync(Cancellation);
            return (listing, read.Count);
        }
    }

    [Theory]
    [InlineData(HttpStatusCode.NotFound)]
    [InlineData(HttpStatusCode.OK)]
    public async Task A_proxy_that_briefly_loses_its_store_does_not_make_a_point_damaged(HttpStatusCode status)
    {
        var gateway = await shared.GetAsync();
        var bucket = await gateway.CreateBucketAsync(cancellationToken: Cancellation);
        await using var proxy = FaultProxy.BeforeHttp(gateway.Endpoint);
        using var store = S3TestStores.Open(S3TestStores.Options(gateway, bucket, new Uri($"http://{proxy.Address}")));
        using var fixture = new PointFixture(store);
        var point = await fixture.PointAsync(new BytesSource("etcd", ("etcd/snapshot.db", [1, 2, 3])));
        foreach (var name in new[] { "manifest.json", "snapshot.db" })
        {
            proxy.Add(
                ProxyFault.Answer(
                    status,
                    when: request => request.Method == "GET" && request.Target.Contains(name, StringComparison.Ordinal)
                )
            );
        }

        Assert.Equal(point.Id, Assert.Single((await fixture.Catalog.ListAsync(Cancellation)).Points).Point.Id);
        Assert.True((await fixture.VerifyAsync(point, VerificationDepth.Opened)).Passed);
        proxy.AssertAllExercised();
    }

    // Lets every request pass.
    private static bool Note(ProxyRequest request, ConcurrentQueue<string> read)
    {
        if (!request.Target.Contains("list-type", StringComparison.Ordinal))
        {
            read.Enqueue(request.Target);
        }

        return false;
    }

    private static Task ProveAsync(PointFixture fixture, RecoveryPoint point) =>
        new ProofLog(fixture.Layout, [fixture.SigningKey.Public]).AppendAsync(
            fixture.Store,
            new Proof
            {
                Id = point.Id,
                Cluster = fixture.Layout.Cluster,
                ManifestDigest = point.ManifestDigest,
                Level = ProofLevel.Proven,
                Passed = true,
                At = fixture.Clock.GetUtcNow(),
                By = point.Manifest.CreatedBy,
                Findings = [],
            },
            fixture.SigningKey,
            Cancellation
        );
}
