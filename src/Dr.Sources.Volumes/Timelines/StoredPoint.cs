using Dr.Catalogs;
using Dr.Findings;
using Dr.Manifests;
using Dr.Proofs;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Timelines;

/// <summary>A point, read once for the timelines of all its applications. Pure.</summary>
internal sealed class StoredPoint
{
    private const string LeftOutPrefix = $"{VolumesFacts.Source}/";

    private readonly ILookup<string, VolumeSnapshot> _snapshots;
    private readonly ILookup<string?, Finding> _findings;
    private readonly ILookup<string, LeftOut> _leftOut;
    private readonly ILookup<string?, Finding> _damage;
    private readonly ILookup<string, string> _damagedDatabases;

    public StoredPoint(CatalogEntry entry, DatabaseHistory history)
    {
        var manifest = entry.Point.Manifest;
        Entry = entry;
        Facts = VolumesFacts.Of(manifest);
        _snapshots = Facts.Snapshots.ToLookup(snapshot => snapshot.Application());
        _findings = manifest.Findings.ToLookup(finding => finding.Application);
        _leftOut = manifest
            .LeftOut.Where(left => left.What.StartsWith(LeftOutPrefix, StringComparison.Ordinal))
            .Select(left => left with { What = left.What[LeftOutPrefix.Length..] })
            .ToLookup(left => ClaimName.Of(left.What).Namespace);
        _damage = entry.Damage.ToLookup(finding => finding.Application);
        _damagedDatabases = history.DamagedIn(entry.Point.Id).ToLookup(database => ClaimName.Of(database).Namespace);
    }

    public CatalogEntry Entry { get; }

    public VolumesFacts Facts { get; }

    public IEnumerable<string> Applications =>
        _snapshots.Select(same => same.Key).Union(_findings.Select(same => same.Key).OfType<string>());

    /// <summary>The points that say which claims existed. One whose source of volumes has failed says nothing about them.</summary>
    public static List<StoredPoint> In(CatalogListing listing)
    {
        var history = listing.DatabaseHistory();
        return
        [
            .. listing
                .Points.Where(entry => !entry.Point.Unusable.Contains(VolumesFacts.Source))
                .Select(entry => new StoredPoint(entry, history)),
        ];
    }

    public PointBackup BackupOf(string application) =>
        new(application, this)
        {
            Snapshots = [.. _snapshots[application]],
            Findings = [.. _findings[application]],
            LeftOut = _leftOut[application],
            Damage = _damage[application].FirstOrDefault(),
            DamagedDatabase = _damagedDatabases[application].FirstOrDefault(),
        };
}
