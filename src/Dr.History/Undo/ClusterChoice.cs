using Dr.Catalogs;
using Dr.Errors;
using Dr.Manifests;
using Dr.Segments;

namespace Dr.History.Undo;

/// <summary>
/// Chooses the cluster whose state a request means, if several have had one name. The newest backups of a new cluster have its empty
/// applications, and the user wants those of the cluster that it has replaced. Pure.
/// </summary>
public static class ClusterChoice
{
    /// <param name="target">The uid of the cluster to restore into; null if it is unknown.</param>
    /// <param name="awaited">The replaced clusters that have data of the request, which is not restored yet.</param>
    /// <returns>Its uid; null if no point has recorded that.</returns>
    /// <exception cref="DrException">Several can be meant (<see cref="ErrorCode.Usage"/>).</exception>
    public static string? Of(
        CatalogListing listing,
        StateRequest state,
        string? target,
        IEnumerable<ClusterLife> awaited
    )
    {
        if (
            listing.Points is not [{ Point: var newest }, ..]
            || state is { BeforeDeletion: true } or { Moment.Offset: not null }
        )
        {
            return null;
        }

        if (listing.Replaced.Count == 0)
        {
            return newest.ClusterUid;
        }

        if (state.From is not (null or PointSelector.Latest or PointSelector.LatestProven))
        {
            var id = PointSelector.Identify(state.From, listing, []);
            return listing.Points.FirstOrDefault(entry => entry.Point.Id == id)?.Point.ClusterUid;
        }

        if (state.Moment?.Time is { } time)
        {
            return listing.Points.FirstOrDefault(entry => entry.Point.CompletedAt <= time)?.Point.ClusterUid;
        }

        var candidates = awaited.Distinct().ToList();

        var points = candidates.ConvertAll(cluster => cluster.LastPoint);
        points.AddRange(target is not null && newest.ClusterUid != target ? [newest.Id] : []);
        return points.Count > 1
            ? throw new DrException(
                ErrorCode.Usage,
                $"{points.Count} clusters have had the name {newest.Cluster} before this one, and each has data that is not restored",
                $"choose one with {string.Join(" or ", points.Select(point => $"`{LastStateOf(point)}`"))}; `dr-restore list` shows the points"
            )
            : candidates.FirstOrDefault()?.Uid ?? newest.ClusterUid;
    }

    private static string LastStateOf(RecoveryPointId point) => $"--from {point} --at {RestoreMoment.Now}";
}
