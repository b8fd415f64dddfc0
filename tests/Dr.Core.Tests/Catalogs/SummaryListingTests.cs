using System.Runtime.CompilerServices;
using Dr.Catalogs;
using Dr.Stores;
using Dr.Testing.Points;
using Dr.Testing.Stores;

namespace Dr.Core.Tests.Catalogs;

public sealed class SummaryListingTests : IDisposable
{
    private readonly PointFixture _fixture = new();

    public void Dispose() => _fixture.Dispose();

    [Fact]
    public async Task A_proof_that_the_store_did_not_return_is_requested_again()
    {
        var old = await _fixture.NextAsync();
        await _fixture.NextAsync();
        var faults = new FaultScript();
        faults.On(StoreVerb.Open, about: $"proofs/{old.Id}").Fail(StoreErrorKind.Denied);

        var listing = await SummaryListing.ReadAsync(
            _fixture.CatalogWith(faults),
            _fixture.Store,
            [],
            CancellationToken.None
        );

        Assert.Equal((2, "point.unread"), (listing.Points.Count, Assert.Single(listing.Findings).Code));
        Assert.NotEqual(old.Id, Assert.Single(listing.Cacheable).Summary.Id);
    }

    [Fact]
    public async Task A_point_that_is_pruned_between_the_listings_is_not_reported_as_lost()
    {
        var point = await _fixture.NextAsync();
        var reader = new PrunedAfterProofs(_fixture, point.Id);

        var listing = await SummaryListing.ReadAsync(_fixture.Catalog, reader, [], CancellationToken.None);

        Assert.Empty(listing.Findings);
        Assert.Equal([point.Id], listing.Unfinished);
    }

    /// <summary>Lists the proofs, starts to prune the point, and only then lists the points.</summary>
    private sealed class PrunedAfterProofs(PointFixture fixture, RecoveryPointId id) : IObjectReader
    {
        private readonly TaskCompletionSource _pruned = new();

        public string Description => fixture.Store.Description;

        public Task<Stream> OpenAsync(ObjectKey key, long offset, long? count, CancellationToken cancellationToken) =>
            fixture.Store.OpenAsync(key, offset, count, cancellationToken);

        public Task<ObjectEntry?> FindAsync(ObjectKey key, CancellationToken cancellationToken) =>
            fixture.Store.FindAsync(key, cancellationToken);

        public async IAsyncEnumerable<ObjectEntry> ListAsync(
            string prefix,
            [EnumeratorCancellation] CancellationToken cancellationToken
        )
        {
            if (prefix == fixture.Layout.PointsPrefix)
            {
                await _pruned.Task.WaitAsync(cancellationToken);
            }

            var entries = await fixture.Store.ListAsync(prefix, cancellationToken).ToListAsync(cancellationToken);
            if (!_pruned.Task.IsCompleted)
            {
                await fixture.Store.DeleteAsync(entries[0].Key, cancellationToken);
                await fixture.Store.DeleteAsync(fixture.Layout.Manifest(id), cancellationToken);
                _pruned.SetResult();
            }

            foreach (var entry in entries)
            {
                yield return entry;
            }
        }
    }
}
