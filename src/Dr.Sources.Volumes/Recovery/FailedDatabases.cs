using Dr.Catalogs;
using Dr.Manifests;
using Dr.Proofs;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Marks the snapshots of a plan in which a proof has found a damaged database, so that their restore is not called verified.</summary>
internal static class FailedDatabases
{
    public static VolumesRestorePlan Mark(VolumesRestorePlan plan, CatalogListing listing, RecoveryPoint point)
    {
        var failed = FailedIn(listing, point);
        return plan.WithSnapshots(snapshot => snapshot.Fallback is null ? Mark(snapshot, failed) : snapshot);
    }

    // A snapshot that was captured after the point has the damage that a proof has found up to then.
    private static List<DatabaseStatus> FailedIn(CatalogListing listing, RecoveryPoint point)
    {
        var history = listing.DatabaseHistory();
        var snapshots = VolumesFacts.Of(point.Manifest).Snapshots;
        var later =
            from entry in listing.Points.TakeWhile(entry => entry.Point.Id > point.Id)
            from database in history.FailedIn(entry.Point.Id)
            from damaged in VolumesFacts.Of(entry.Point.Manifest).Snapshots
            where database.Name.StartsWith($"{damaged.Name}:/", StringComparison.Ordinal)
            where snapshots.Any(snapshot => snapshot.Name == damaged.Name && snapshot.CapturedAt >= damaged.CapturedAt)
            select database;
        return [.. history.FailedIn(point.Id), .. later];
    }

    private static VolumeSnapshot Mark(VolumeSnapshot snapshot, List<DatabaseStatus> failed) =>
        failed.Find(database => database.Name.StartsWith($"{snapshot.Name}:/", StringComparison.Ordinal))
            is { } database
            ? snapshot with
            {
                Inconsistency = $"a proof found {database.Engine} at {database.Name} damaged",
                LastConsistentPoint = database.LastPassed?.Point ?? snapshot.LastConsistentPoint,
            }
            : snapshot;
}
