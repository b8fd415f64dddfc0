using System.Globalization;
using Dr.Findings;
using Dr.Stores;

namespace Dr.Catalogs;

/// <summary>A listing for display. The store is listed in full, but only new and changed points are read.</summary>
/// <param name="Points">Newest first.</param>
/// <param name="Cacheable">What the next listing may reuse, newest first.</param>
public sealed record SummaryListing(
    IReadOnlyList<PointSummary> Points,
    IReadOnlyList<RecoveryPointId> Unfinished,
    IReadOnlyList<Finding> Findings,
    IReadOnlyList<CachedSummary> Cacheable
)
{
    /// <param name="reader">The store of the catalog.</param>
    /// <param name="cached">From an earlier listing of the same cluster, with the same trusted keys.</param>
    /// <inheritdoc cref="Catalog.ListAsync(CancellationToken)" path="/exception"/>
    public static async Task<SummaryListing> ReadAsync(
        Catalog catalog,
        IObjectReader reader,
        IReadOnlyList<CachedSummary> cached,
        CancellationToken cancellationToken
    )
    {
        // Concurrently, because listing takes most of the time once the points are cached. A file store lists synchronously.
        var listed = await Task.WhenAll(ListAsync(catalog.Layout.PointsPrefix), ListAsync(catalog.Layout.ProofsPrefix));
        var documents = listed[0];
        var proofs = listed[1];
        // The newest is read again. It is the likeliest to be restored, and shows whether the store still returns objects at all.
        var unchanged = cached
            .Where(item =>
                documents.GetValueOrDefault(item.Summary.Id) is { InArchiveClass: [] }
                && item.Fingerprint == FingerprintOf(item.Summary.Id)
            )
            .OrderByDescending(item => item.Summary.Id)
            .Skip(1)
            .ToList();
        unchanged.ForEach(item => documents.Remove(item.Summary.Id));

        var listing = await catalog.ListAsync(documents, proofs, cancellationToken);
        if (listing.Lost.Count > 0)
        {
            // A point that is being pruned looks lost if its proofs were listed first.
            proofs = await ListAsync(catalog.Layout.ProofsPrefix);
            listing = await catalog.ListAsync(documents, proofs, cancellationToken);
        }

        var read = listing.Points.Select(entry => (Entry: entry, Summary: PointSummary.Of(entry))).ToList();
        var intact = read.Where(item => IsIntact(item.Entry, documents[item.Summary.Id]))
            .Select(item => new CachedSummary(FingerprintOf(item.Summary.Id), item.Summary));
        var points = read.Select(item => item.Summary).Concat(unchanged.Select(item => item.Summary));
        return new SummaryListing(
            [.. points.OrderByDescending(point => point.Id)],
            listing.Unfinished,
            listing.Findings,
            [.. intact.Concat(unchanged).OrderByDescending(item => item.Summary.Id)]
        );

        Task<Dictionary<RecoveryPointId, ListedObjects>> ListAsync(string prefix) =>
            Task.Run(() => ListedObjects.ReadAsync(reader, prefix, cancellationToken), cancellationToken);

        string FingerprintOf(RecoveryPointId id)
        {
            var entries = documents[id].Documents.Concat(proofs.GetValueOrDefault(id)?.Documents ?? []);
            return string.Create(
                CultureInfo.InvariantCulture,
                $"{ListedObjects.DigestOf(entries):x32}-{documents[id].SealedSize}"
            );
        }
    }

    // A point with a problem is read every time: the problem may be transient, and its finding is not part of the summary.
    // So is one with files, whose shared data the fingerprint does not cover.
    private static bool IsIntact(CatalogEntry entry, ListedObjects listed) =>
        entry is { Refusal: null, Archived: null, DamagedProofs.Count: 0, Point.HasSharedData: false }
        && listed.SealedSize == entry.Point.StoredSize;
}
