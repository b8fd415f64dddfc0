using Dr.Stores;

namespace Dr.Catalogs;

/// <summary>Marks the points of a listing whose shared data is not all in the store. Their proofs show only what existed at the time.</summary>
internal sealed class SharedDataCheck(IObjectReader reader, StoreLayout layout, IReadOnlyList<ISharedObjects> sources)
{
    public async Task<CatalogListing> ApplyAsync(CatalogListing listing, CancellationToken cancellationToken)
    {
        foreach (var shared in sources)
        {
            var status = await shared.FindMissingAsync(
                reader,
                layout,
                [.. listing.Points.Select(entry => entry.Point)],
                cancellationToken
            );
            var points = new List<CatalogEntry>();
            foreach (var entry in listing.Points)
            {
                if (!status.Missing.Contains(entry.Point.Id))
                {
                    var isArchived = status.Archived is not null && entry.Point.Sources.Contains(shared.Source);
                    points.Add(isArchived ? entry with { Archived = status.Archived } : entry);
                }
                // A prune may have removed the point, and then its data, since the listing.
                else if (await reader.FindAsync(layout.Manifest(entry.Point.Id), cancellationToken) is not null)
                {
                    points.Add(
                        entry with
                        {
                            MissingShared = [.. entry.MissingShared, .. status.Missing[entry.Point.Id]],
                        }
                    );
                }
            }
            listing = listing with
            {
                Points = points,
                SharedSize = listing.SharedSize + status.Size,
                WithUnattributedLoss = [.. listing.WithUnattributedLoss, .. status.WithUnattributedLoss],
            };
            listing = InheritedDamage.AddTo(listing, shared);
        }
        return listing;
    }
}
