using Dr.Stores;

namespace Dr.Infrastructure.S3;

/// <summary>Finds the <see cref="HiddenPoints"/> of a versioned bucket.</summary>
internal static class S3HiddenPoints
{
    /// <param name="isLocking">With Object Lock, Dr deletes versions, so every delete marker is from something else.</param>
    /// <returns>Null if there are none.</returns>
    internal static async Task<HiddenPoints?> FindAsync(
        S3Versions bucket,
        StoreLayout layout,
        bool isLocking,
        Func<RecoveryPointId, bool> isWanted,
        CancellationToken cancellationToken
    )
    {
        var hidden = (
            from item in await bucket.ListAsync(layout.PointsPrefix, cancellationToken)
            group item by StoreLayout.PointOf(layout.PointsPrefix, item.Key) into point
            where point.Key is { } id && isWanted(id)
            let manifest = point.FirstOrDefault(item => item.Key == layout.Manifest(point.Key!.Value)).Versions
            let committed = manifest?.FindLast(version => !version.IsDeleteMarker)?.At
            let changed = point.Min(item => ChangedAt(item.Versions))
            // An object with nothing but delete markers is gone for good.
            where changed > committed && point.All(item => item.Versions.Exists(version => !version.IsDeleteMarker))
            orderby point.Key descending
            select (Id: point.Key!.Value, Committed: committed!.Value, Changed: changed!.Value)
        ).ToList();
        if (hidden is not [var newest, ..])
        {
            return null;
        }

        // The data that points share may have been hit first.
        var others = isLocking ? await bucket.ListAsync(layout.Root, cancellationToken) : [];
        var first = others
            .Where(item => !layout.IsTemporary(item.Key))
            .Select(item => ChangedAt(item.Versions) ?? newest.Changed)
            .Where(time => time > newest.Committed)
            .Append(newest.Changed)
            .Min();
        return new HiddenPoints([.. hidden.Select(point => point.Id)], first.AddMilliseconds(-1));
    }

    // Objects are written once, so the oldest version is the original. The same content may have been written again.
    private static DateTimeOffset? ChangedAt(List<ObjectVersion> versions) =>
        versions.FindLast(version => !version.IsDeleteMarker) is { } original
            ? versions.TakeWhile(version => version.IsDeleteMarker || version.ETag != original.ETag).LastOrDefault()?.At
            : null;
}
