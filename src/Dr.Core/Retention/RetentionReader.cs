using Dr.Catalogs;
using Dr.Proofs;
using Dr.Stores;

namespace Dr.Retention;

/// <summary>Reads the input of a prune. Fails if a listing or a hold cannot be read.</summary>
internal sealed class RetentionReader(IObjectReader reader, Catalog catalog)
{
    public async Task<RetentionFacts> ReadAsync(CancellationToken cancellationToken)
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
        // The missing proof may mark its point as damaged or proven. Like all points with findings, it is kept and not counted.
        var points = listing
            .Points.Where(entry => entry is { Refusal: null, OpenDamage: null })
            .Select(FactsOf)
            .ToList();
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
        return new RetentionFacts(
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
    }

    // A point that lacks shared data is still a good copy of its other sources.
    public static PointFacts FactsOf(CatalogEntry entry) =>
        new(
            entry.Point.Id,
            entry.Point.StartedAt,
            entry.For([]).State,
            entry.Point.StoredSize - entry.LostSize,
            entry.Point.IsDegraded || entry.MissingShared.Count > 0,
            entry.LostSize,
            entry.KeysOpenedAt is not null,
            entry.SecondOpenedAt is not null
        )
        {
            Sources = entry.Point.Sources,
            Missing = entry.Point.Missing,
            Shrunk = entry.Point.Shrunk,
            Keeps = entry.Point.Keeps,
            IsInterim = entry.Point.IsInterim,
            DatabaseProofs = [.. entry.DatabaseProofs],
            LacksSharedData = entry.MissingShared.Count > 0,
            MayBeIntact = entry.MayBeIntact,
            Incomplete =
            [
                .. entry
                    .Point.Gaps.Except(entry.Point.Missing)
                    .Union(entry.MissingShared.Select(missing => missing.Subject))
                    .Union(entry.Point.Shrunk.Select(state => state.Source)),
            ],
        };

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
