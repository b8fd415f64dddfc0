using Dr.Catalogs;
using Dr.Proofs;
using Dr.Stores;

namespace Dr.Retention;

/// <summary>Reads the input of a prune. Fails if a listing or a hold cannot be read.</summary>
internal sealed class RetentionReader(IObjectReader reader, Catalog catalog)
{
    public async Task<(RetentionFacts Facts, CatalogListing Listing)> ReadAsync(CancellationToken cancellationToken)
    {
        var layout = catalog.Layout;
        var written = await WrittenAsync(layout.PointsPrefix, cancellationToken);
        var proofEntries = await reader
            .ListAsync(layout.ProofsPrefix, cancellationToken)
            .ToListAsync(cancellationToken);
        var held = await WrittenAsync(layout.HoldsPrefix, cancellationToken);
        var holds = await catalog.ReadHoldsAsync(cancellationToken);
        // Listed last, so that a point committed in the meantime is not mistaken for leftovers.
        var listing = await catalog.ListAsync(cancellationToken);
        var points = RetentionFacts.PointsIn(listing);
        // why: the planner decides on points without a manifest, by whether the rules would keep them
        var unreadable = listing.Findings.Except(listing.Lost.Select(CatalogListing.ManifestLost)).ToList();
        var withManifest = points
            .Select(point => point.Id)
            .Concat(unreadable.Select(finding => RecoveryPointId.Parse(finding.Subject)));
        var proofs = proofEntries.ToLookup(
            entry => StoreLayout.PointOf(layout.ProofsPrefix, entry.Key),
            entry => entry.Key
        );
        var checkedIds = proofs.Select(point => point.Key).OfType<RecoveryPointId>();
        var remains = written.Keys.Concat(checkedIds).Concat(held.Keys).Distinct().Except(withManifest);
        var facts = new RetentionFacts(
            points,
            [
                .. remains.Select(id => new Remains(
                    id,
                    written.GetValueOrDefault(id).Size,
                    written.GetValueOrDefault(id).At,
                    ProofLog.ProofOfBackup(proofs[id]) is not null
                )),
            ],
            unreadable,
            holds
        );
        return (facts, listing);
    }

    // For each id that has objects: the size of the sealed ones, and when the last object was written.
    private async Task<Dictionary<RecoveryPointId, (long Size, DateTimeOffset? At)>> WrittenAsync(
        string prefix,
        CancellationToken cancellationToken
    )
    {
        var written = new Dictionary<RecoveryPointId, (long Size, DateTimeOffset? At)>();
        await foreach (var entry in reader.ListAsync(prefix, cancellationToken))
        {
            if (StoreLayout.PointOf(prefix, entry.Key) is { } id)
            {
                var (size, at) = written.GetValueOrDefault(id);
                written[id] = (
                    size + (ListedObjects.IsSealed(entry) ? entry.Size : 0),
                    at > entry.ModifiedAt ? at : entry.ModifiedAt
                );
            }
        }

        return written;
    }
}
