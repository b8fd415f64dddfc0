using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Planning;

/// <summary>Which volumes get the link and the nodes first. Pure.</summary>
internal static class ApplicationOrder
{
    /// <summary>Those that the inventory names, then the smallest, and last the volumes without a claim.</summary>
    public static IEnumerable<IGrouping<string, VolumeSnapshot>> Of(
        IEnumerable<VolumeSnapshot> snapshots,
        IReadOnlyList<string> first
    ) =>
        snapshots
            .GroupBy(snapshot => snapshot.Application())
            .OrderBy(application => first.TakeWhile(name => name != application.Key).Count())
            .ThenBy(application => application.Key == VolumeSnapshot.Unbound)
            .ThenBy(application => application.Sum(WeightOf))
            .ThenBy(application => application.Key, StringComparer.Ordinal);

    /// <summary>Volumes that are needed at the same time are all there soonest if the largest begins first.</summary>
    public static IEnumerable<VolumeSnapshot> OfVolumes(VolumesRestorePlan volumes, VolumesInventory inventory)
    {
        var largestFirst = volumes.Snapshots().OrderByDescending(WeightOf);
        return volumes.IsRebuild
            ? Of(largestFirst, inventory.Order).SelectMany(application => application)
            : largestFirst;
    }

    public static IEnumerable<VolumeSnapshot> Snapshots(this VolumesRestorePlan volumes) =>
        volumes.Destinations().Select(target => target.Snapshot);

    // Creating a file takes about as long as transferring one block.
    private static long WeightOf(VolumeSnapshot snapshot) => snapshot.Bytes + (snapshot.Files * 4096);
}
