using System.Runtime.CompilerServices;
using Dr.Catalogs;
using Dr.Stores;
using Dr.Testing.Points;
using Dr.Testing.Stores;

namespace Dr.Core.Tests.Catalogs;

public sealed class SummaryListingTests : IDisposable
{
    private readonly PointLab _lab = new();

    public void Dispose() => _lab.Dispose();

    [Fact]
    public async Task A_proof_that_the_store_did_not_return_is_requested_again()
    {
        var old = await _lab.NextAsync();
        await _lab.NextAsync();
        var faults = new FaultScript();
        faults.On(StoreVerb.Open, about: $"proofs/{old.Id}").Fail(StoreErrorKind.Denied);

        var listing = await SummaryListing.ReadAsync(_lab.CatalogWith(faults), _lab.Store, [], CancellationToken.None);

        Assert.Equal((2, "point.unread"), (listing.Points.Count, Assert.Single(listing.Findings).Code));
        Assert.NotEqual(old.Id, Assert.Single(listing.Cacheable).Summary.Id);
    }

    [Fact]
    public async Task A_point_that_is_pruned_between_the_listings_is_not_reported_as_lost()
    {
        var point = await _lab.NextAsync();
        var reader = new PrunedAfterProofs(_lab, point.Id);

        var listing = await SummaryListing.ReadAsync(_lab.Catalog, reader, [], CancellationToken.None);

        Assert.Empty(listing.Findings);
        Assert.Equal([point.Id], listing.Unfinished);
    }

    /// <summary>Lists the proofs, starts to prune the point, and only then lists the points.</summary>
    private sealed class PrunedAfterProofs(PointLab lab, RecoveryPointId id) : IObjectReader
    {
        private readonly TaskCompletionSource _pruned = new();

        public string Description => lab.Store.Description;

        public Task<Stream> OpenAsync(ObjectKey key, long offset, long? count, CancellationToken cancellationToken) =>
            lab.Store.OpenAsync(key, offset, count, cancellationToken);

        public Task<ObjectEntry?> FindAsync(ObjectKey key, CancellationToken cancellationToken) =>
            lab.Store.FindAsync(key, cancellationToken);

        public async IAsyncEnumerable<ObjectEntry> ListAsync(
            string prefix,
            [EnumeratorCancellation] CancellationToken cancellationToken
        )
        {
            if (prefix == lab.Layout.PointsPrefix)
            {
                await _pruned.Task.WaitAsync(cancellationToken);
            }

            var entries = await lab.Store.ListAsync(prefix, cancellationToken).ToListAsync(cancellationToken);
            if (!_pruned.Task.IsCompleted)
            {
                await lab.Store.DeleteAsync(entries[0].Key, cancellationToken);
                await lab.Store.DeleteAsync(lab.Layout.Manifest(id), cancellationToken);
                _pruned.SetResult();
            }

            foreach (var entry in entries)
            {
                yield return entry;
            }
        }
    }
}
