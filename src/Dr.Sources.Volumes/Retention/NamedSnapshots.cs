using Dr.Catalogs;
using Dr.Errors;
using Dr.Manifests;
using Dr.Modules.Sources;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Gateway;

namespace Dr.Sources.Volumes.Retention;

/// <summary>The snapshots that the points and captures of a store name.</summary>
internal sealed class NamedSnapshots(SourceStorage storage)
{
    private readonly HashSet<CaptureEntry> _read = [];
    private readonly List<CaptureEntry> _unreadable = [];
    private readonly HashSet<(string Repository, string Id)> _named = [];
    private readonly HashSet<(string Repository, string Id)> _expected = [];
    private readonly List<(RecoveryPoint Point, HashSet<string> Repositories)> _points = [];

    /// <summary>Newest first.</summary>
    /// <exception cref="DrException">A manifest cannot be read.</exception>
    public static List<RecoveryPoint> PointsIn(CatalogListing listing)
    {
        var points = listing.Points.Select(entry => entry.Point).ToList();
        return listing.Ids.Concat(listing.Refused).Except(points.Select(point => point.Id)).ToList() is [var unread, ..]
            ? throw new DrException(
                ErrorCode.Failed,
                $"the manifest of {unread} cannot be read, so its snapshots are unknown",
                "run `dr-restore list` to see the cause, and fix it"
            )
            : points;
    }

    public void Add(IReadOnlyList<RecoveryPoint> points)
    {
        // The snapshots of a repository that was lost and replaced cannot be recovered.
        var replacedAt = points.Max(point => VolumesFacts.Of(point.Manifest).ReplacedAt);
        foreach (var point in points)
        {
            var snapshots = VolumesFacts.Of(point.Manifest).AllSnapshots();
            Keep(snapshots);
            if (replacedAt is null || point.CompletedAt >= replacedAt)
            {
                _expected.UnionWith(snapshots.Select(snapshot => (snapshot.Repository, snapshot.Snapshot)));
            }

            _points.Add((point, [.. snapshots.Select(snapshot => snapshot.Repository)]));
        }
    }

    /// <summary>Adds the captures that were committed since the last call.</summary>
    public async Task AddCapturesAsync(CancellationToken cancellationToken)
    {
        var log = CaptureLog.Of(storage);
        var entries = (await log.ListAsync(null, cancellationToken)).SelectMany(same => same).Except(_read).ToList();
        await foreach (var (entry, capture) in log.FindAllAsync(entries, cancellationToken))
        {
            _unreadable.AddRange(capture is null ? [entry] : []);
            Keep(capture?.AllSnapshots() ?? []);
            _read.Add(entry);
        }
    }

    /// <exception cref="DrException">A capture cannot be read that may name snapshots of this repository.</exception>
    public void RequireKnown(string repository)
    {
        var isShared = repository == RepositoryPath.OfCluster;
        if (
            _unreadable.Find(entry => isShared || entry.Namespace == RepositoryPath.OwnerOf(repository)) is
            { } unreadable
        )
        {
            throw new DrException(
                ErrorCode.Failed,
                $"{unreadable.KeyIn(storage.Layout)} cannot be read, so its snapshots are unknown",
                "check signing.trusted in dr.yaml; if the object is damaged, replace it from a copy of the store. Without it, the next prune would remove its snapshots"
            );
        }
    }

    /// <summary>The points that use a repository, newest first, and then the others.</summary>
    public IEnumerable<RecoveryPoint> PointsFor(string repository) =>
        _points.OrderBy(pair => !pair.Repositories.Contains(repository)).Select(pair => pair.Point);

    public IEnumerable<ResticFile> UnnamedIn(ResticListing listing) =>
        listing.Of(ResticFile.Snapshots).Where(file => !_named.Contains((listing.Files.Repository, file.Id)));

    /// <summary>An interrupted copy of the store may lack a snapshot file, and still hold the only copy of its data.</summary>
    /// <exception cref="IntegrityException">A point names a snapshot that the listing lacks.</exception>
    public void RequireAllIn(ResticListing listing)
    {
        var expected = _expected
            .Where(snapshot => snapshot.Repository == listing.Files.Repository)
            .Select(snapshot => new ResticFile(ResticFile.Snapshots, snapshot.Id));
        if (expected.Except(listing.Sizes.Keys).ToList() is [var missing, ..])
        {
            throw new IntegrityException(
                $"a point names {missing}, which is not in {listing.Files.Description}",
                "put that file back from a copy of the store; otherwise pruning continues when the point has expired"
            );
        }
    }

    private void Keep(IEnumerable<VolumeSnapshot> snapshots) =>
        _named.UnionWith(
            snapshots.SelectMany(snapshot => snapshot.AllIds(), (snapshot, id) => (snapshot.Repository, id))
        );
}
