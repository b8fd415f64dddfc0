using Dr.Catalogs;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Timelines;

/// <summary>Divides what a store has into the timelines of its applications. Pure.</summary>
internal static class TimelineSet
{
    /// <param name="captures">Newest first.</param>
    /// <param name="only">The one application that is wanted; null for all.</param>
    public static List<ApplicationTimeline> Of(
        CatalogListing listing,
        IEnumerable<CaptureBackup> captures,
        IEnumerable<StoredLog> logs,
        string? only = null
    )
    {
        var points = StoredPoint.In(listing);
        var capturesByName = captures.ToLookup(capture => capture.Entry.Namespace);
        var logsByName = logs.ToLookup(log => LogFacts.ApplicationOf(log.Chain.Segments.Source));
        var names = points
            .SelectMany(point => point.Applications)
            .Union(capturesByName.Select(same => same.Key))
            .Union(logsByName.Select(same => same.Key))
            .Order(StringComparer.Ordinal);
        return [.. (only is null ? names.AsEnumerable() : [only]).Select(TimelineOf)];

        ApplicationTimeline TimelineOf(string name) =>
            new(name, points.ConvertAll(point => point.BackupOf(name)), [.. capturesByName[name]])
            {
                Logs = [.. logsByName[name]],
                Replaced = listing.Replaced,
                HasUnattributedLoss = listing.WithUnattributedLoss.Contains(name),
            };
    }
}
