using Dr.Catalogs;
using Dr.Findings;
using Dr.Manifests;
using Dr.Proofs;
using Dr.Testing.Points;
using Dr.Testing.Stores;

namespace Dr.Core.Tests.Catalogs;

/// <summary>Creates one point a day, records its checks, and damages it.</summary>
internal static class DailyPoints
{
    public static async Task<RecoveryPoint> NextAsync(this PointFixture fixture)
    {
        fixture.Clock.Advance(TimeSpan.FromDays(1));
        return await fixture.PointAsync(new BytesSource("etcd", ("etcd/snapshot.db", [1, 2, 3])));
    }

    /// <summary>Records the result of a check of the point, just after the previous record unless a time is given.</summary>
    public static Task ProveAsync(
        this PointFixture fixture,
        RecoveryPoint point,
        ProofLevel level,
        bool passed,
        DateTimeOffset? at = null,
        IReadOnlyList<Finding>? findings = null,
        string? openedBy = null
    )
    {
        fixture.Clock.Advance(TimeSpan.FromSeconds(1));
        var proof = new Proof
        {
            Id = point.Id,
            Cluster = point.Cluster,
            ManifestDigest = point.ManifestDigest,
            Level = level,
            Passed = passed,
            At = at ?? fixture.Clock.GetUtcNow(),
            By = point.Manifest.CreatedBy,
            Findings = findings ?? [],
            OpenedBy = openedBy,
        };
        return new ProofLog(fixture.Layout, []).AppendAsync(
            fixture.Store,
            proof,
            fixture.SigningKey,
            CancellationToken.None
        );
    }

    /// <summary>Changes its manifest so that it no longer matches the signature.</summary>
    public static void Damage(this PointFixture fixture, RecoveryPoint point) =>
        ((InMemoryObjectStore)fixture.Store).Overwrite(fixture.Layout.Manifest(point.Id), [1, 2, 3]);

    public static Task<CatalogListing> ListAsync(this PointFixture fixture) =>
        fixture.Catalog.ListAsync(CancellationToken.None);

    /// <summary>A catalog whose store fails some reads.</summary>
    public static Catalog CatalogWith(this PointFixture fixture, FaultScript faults) =>
        new(new FaultyObjectStore(fixture.Store, faults), fixture.Layout, [fixture.SigningKey.Public]);
}
