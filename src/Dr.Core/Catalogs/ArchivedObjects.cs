using Dr.Findings;
using Dr.Stores;

namespace Dr.Catalogs;

/// <summary>Finds objects that a lifecycle rule has moved to a storage class from which they cannot be read at once.</summary>
public static class ArchivedObjects
{
    // Every object that was retrieved costs a request, and a repository has thousands.
    private const int MaxProbes = 20;

    /// <param name="keys">Objects that a listing shows in an archive class.</param>
    /// <returns>One that has not been retrieved; null if none was found.</returns>
    public static async Task<ObjectKey?> FindAsync(
        IObjectReader reader,
        IReadOnlyList<ObjectKey> keys,
        CancellationToken cancellationToken
    )
    {
        // Retrievals are usually requested in key order, so the last ones finish last.
        foreach (var key in keys.Reverse().Take(MaxProbes))
        {
            try
            {
                await using var stream = await reader.OpenAsync(key, 0, 1, cancellationToken);
            }
            catch (StoreException exception) when (exception.IsArchived || exception.Kind == StoreErrorKind.NotFound)
            {
                return exception.IsArchived ? key : null;
            }
        }

        return null;
    }

    internal static async Task<CatalogListing> MarkAsync(
        IObjectReader reader,
        CatalogListing listing,
        Dictionary<RecoveryPointId, ListedObjects> listed,
        CancellationToken cancellationToken
    )
    {
        var points = new List<CatalogEntry>();
        foreach (var entry in listing.Points)
        {
            var key = await FindAsync(reader, listed[entry.Point.Id].InArchiveClass, cancellationToken);
            points.Add(key is null ? entry : entry with { Archived = key });
        }

        return listing with
        {
            Points = points,
        };
    }

    /// <summary>One finding for all archived points, if there are any.</summary>
    /// <param name="points">Newest first, each with an archived object or null.</param>
    public static IEnumerable<Finding> Findings(IEnumerable<(RecoveryPointId Id, ObjectKey? Archived)> points)
    {
        if (points.Where(point => point.Archived is not null).ToList() is [var (id, key), .. var older])
        {
            yield return new Finding(
                Severity.Warning,
                Codes.Point.Archived,
                $"{id}",
                $"{id} is archived{(older.Count > 0 ? $", with {older.Count} older" : "")}: objects such as {key} cannot be read until they are retrieved, which can take hours",
                "retrieve them with `aws s3api restore-object` (docs/guides/buckets.md), and exclude Dr's prefix from the bucket's lifecycle rule"
            );
        }
    }
}
