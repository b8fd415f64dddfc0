using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Sources.Volumes.Differences;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Planning;

/// <summary>Decides how volumes of a running cluster get their files, and shares the free space of each disk among them. Pure.</summary>
internal static class WritePlanner
{
    private const int StageBytes = 256 << 10;

    /// <returns>By the name of its snapshot: each volume whose present files are stored.</returns>
    public static Dictionary<string, VolumeWrite> Plan(
        VolumesRestorePlan plan,
        IReadOnlyList<VolumeDestination> volumes
    )
    {
        var pools = volumes
            .Where(volume => volume.Found is not null)
            .GroupBy(volume => volume.Found!.DiskKey)
            .ToDictionary(
                disk => disk.Key,
                disk => disk.First().Found!.Disk.Usable - disk.Where(volume => !volume.IsStored).Sum(CopyBytes)
            );
        var inPlace = new List<VolumeDestination>();
        foreach (var unit in volumes.Where(volume => volume.IsStored).GroupBy(volume => plan.UnitOf(volume.Name)))
        {
            var hasDatabase = plan.Databases.Any(database => database.Volumes.Contains(unit.Key));
            var prefersCopy = hasDatabase || unit.All(volume => volume.Found is { HasData: false });
            if (!prefersCopy || !TryReserve([.. unit], pools))
            {
                inPlace.AddRange(unit);
            }
        }

        var rooms = RoomsOf(inPlace, pools);
        return volumes
            .Where(volume => volume.IsStored)
            .ToDictionary(
                volume => volume.Name,
                volume => new VolumeWrite(volume.Claim, inPlace.Contains(volume))
                {
                    Different = volume.Found?.Estimate.Different,
                    Room = rooms.TryGetValue(volume.Name, out var room) ? room : null,
                }
            );
    }

    /// <param name="volumes">On one disk.</param>
    /// <returns>Null if their files fit, and so do the old ones that are kept.</returns>
    public static DrException? FindShortage(IReadOnlyList<VolumeDestination> volumes)
    {
        var first = volumes[0].Found!;
        var disk = first.Disk with { Free = first.Disk.Free + volumes.Sum(volume => volume.Found!.Staged) };
        var growth = volumes.Sum(GrowthOf);
        var copies = volumes.Where(volume => !volume.IsStored).ToList();
        var held = copies.Sum(volume => Math.Min(volume.Found!.Estimate.Wanted, volume.Found.Estimate.Present));
        var files = volumes
            .Where(volume => volume.Found!.Staged == 0)
            .Sum(volume => Math.Max(0, volume.Snapshot.Files - (volume.IsStored ? volume.Found!.Files : 0)));
        var usable = (disk with { Free = disk.Free - growth }).Usable;
        var shortage =
            disk.FindShortage(growth + held + MarginOf(volumes, growth), files)
            ?? (
                held > usable
                    ? $"has {HumanText.Size(usable)} to spare, and the old files that stay need {HumanText.Size(held)}"
                    : null
            )
            ?? (
                WouldEvict(disk, growth + held)
                    ? "would have less than 10% free, so the kubelet would evict pods"
                    : null
            );
        if (shortage is null)
        {
            return null;
        }

        var remedy =
            held > 0
                ? "; Dr needs no second copy if it can store the present files, see \"Restore\" in docs/reference/volumes.md"
                : "";
        return new DrException(
            ErrorCode.Failed,
            $"cannot restore {string.Join(", ", volumes.Select(volume => volume.Name))}: the file system of {first.Path} on {first.Host} {shortage}",
            $"enlarge it, or free space there; `dr-restore status --all` lists what earlier restores have left{remedy}"
        );
    }

    /// <summary>Whether the user has overridden <see cref="FindShortage"/>, as for a file system that compresses.</summary>
    public static bool IsShortageAccepted(IEnumerable<string> accepted, string host) =>
        accepted.Intersect([Codes.Host.DiskSmall, $"{Codes.Host.DiskSmall}@{host}"]).Any();

    private static bool WouldEvict(DiskSpace disk, long bytes) =>
        disk.HasKubelet && disk.Free >= disk.Size / 10 && disk.Free - bytes < disk.Size / 10;

    // The stage and the file system's own records need space too. What a volume loses is removed first.
    private static long MarginOf(IEnumerable<VolumeDestination> volumes, long growth)
    {
        var freed = volumes
            .Where(volume => volume.IsStored)
            .Sum(volume => Math.Max(0, volume.Found!.Estimate.Present - volume.Found.Estimate.Wanted));
        return Math.Max(0, StageBytes + (growth / 1000) - freed);
    }

    private static long GrowthOf(VolumeDestination volume)
    {
        var (wanted, present, different) = volume.Found!.Estimate;
        return Math.Clamp(wanted - present, 0, volume.IsStored ? different : wanted);
    }

    private static long CopyBytes(VolumeDestination volume) =>
        Math.Max(
            0,
            volume.Found!.Estimate.Wanted + (volume.Snapshot.Files * DiskSpace.BytesPerFile) - volume.Found.Staged
        );

    // The files of an empty volume are not held beside others, so they need only fit.
    private static bool TryReserve(List<VolumeDestination> unit, Dictionary<string, long> pools)
    {
        if (unit.Exists(volume => volume.Found is null))
        {
            return false;
        }

        var disks = unit.GroupBy(volume => volume.Found!.DiskKey).ToList();
        if (disks.Exists(disk => disk.Any(volume => volume.Found!.HasData) && disk.Sum(CopyBytes) > pools[disk.Key]))
        {
            return false;
        }

        disks.ForEach(disk => pools[disk.Key] -= disk.Sum(CopyBytes));
        return true;
    }

    // The smallest differences go first. Each may also take its share of the rest, because the estimate can be too low.
    private static Dictionary<string, long> RoomsOf(List<VolumeDestination> inPlace, Dictionary<string, long> pools)
    {
        var rooms = new Dictionary<string, long>();
        foreach (var disk in inPlace.Where(volume => volume.Found is not null).GroupBy(volume => volume.Found!.DiskKey))
        {
            var pool = Math.Max(0, pools[disk.Key]);
            var share = Math.Max(0, pool - disk.Sum(volume => volume.Found!.Estimate.Different)) / disk.Count();
            foreach (var volume in disk.OrderBy(volume => volume.Found!.Estimate.Different))
            {
                rooms[volume.Name] = Math.Min(pool, volume.Found!.Estimate.Different + share);
                pool -= rooms[volume.Name];
            }
        }

        return rooms;
    }
}

/// <summary>A volume that gets the files of a snapshot.</summary>
/// <param name="Found">Null if no pod has mounted it.</param>
internal sealed record VolumeDestination(VolumeSnapshot Snapshot, string Claim, FoundVolume? Found)
{
    public string Name => Snapshot.Name;

    /// <summary>Whether the run stores its present files.</summary>
    public bool IsStored { get; init; }
}

/// <summary>What a volume has before the run.</summary>
internal sealed record FoundVolume(string Host, string Path, DiskSpace Disk, VolumeEstimate Estimate)
{
    public long Files { get; init; }

    public bool HasData => Files > 0;

    public bool IsMountPoint { get; init; }

    /// <summary>The bytes that interrupted runs have staged. They are used again, or removed.</summary>
    public long Staged { get; init; }

    public string DiskKey => $"{Host} {Disk.Device}";
}
