using System.Globalization;

namespace Dr.Histories;

/// <summary>One store as its files show it, and what no prune may remove from it (invariant 4).</summary>
internal sealed class Store(string name)
{
    private HashSet<string> _sources = [];

    public string Name => name;

    /// <summary>The cluster's folder on the store's disk, whether or not that is mounted.</summary>
    public string Folder => $"disks/{name}/dr/site";

    public HashSet<string> Held { get; } = [];

    /// <summary>Files that a fault has changed or deleted.</summary>
    public HashSet<string> Damaged { get; } = [];

    /// <summary>The points that are visible to Dr, oldest first.</summary>
    public List<Point> Points() => PointsIn($"{name}/dr/site");

    /// <summary>When each capture of a namespace ran. Its file is named <c>ID_START_END_KIND_HASH.jsonl</c>.</summary>
    public List<Period> CapturesOf(string space)
    {
        var files = Shell.Read($"ls {name}/dr/site/volumes/captures/points/{space} || true").Split('\n');
        return
        [
            .. files
                .Select(file => file.Split('_'))
                .Where(parts => parts.Length == 5)
                .Select(parts => new Period(Parse(parts[1]), Parse(parts[2]))),
        ];

        static DateTimeOffset Parse(string time) =>
            DateTimeOffset.ParseExact(time, "yyyyMMdd'T'HHmmssfffK", CultureInfo.InvariantCulture);
    }

    /// <summary>Starts the comparison again, after the history itself has removed points.</summary>
    public void Reset()
    {
        _sources = [];
        Held.IntersectWith(PointsIn(Folder).Select(point => point.Id));
    }

    /// <summary>A volume counts as a source for as long as a point has files of it.</summary>
    public void CheckRetention(Item[] volumes)
    {
        // A listing is not atomic, and the service may be pruning.
        var points = PointsIn(Folder).Concat(PointsIn(Folder)).Where(point => !IsIncomplete(point.Id)).ToList();
        var sources = points.SelectMany(point => point.Sources.Concat(FilesIn(point, isCertain: false))).ToHashSet();
        HistoryException.Require(
            4,
            sources.IsSupersetOf(_sources),
            $"{name} has lost its last point with {string.Join(", ", _sources.Except(sources))}"
        );
        _sources = [.. points.SelectMany(point => point.Sources.Concat(FilesIn(point, isCertain: true)))];
        foreach (var id in Held)
        {
            HistoryException.Require(
                4,
                IsIncomplete(id) || points.Exists(point => point.Id == id),
                $"{name} has lost the held point {id}"
            );
        }

        IEnumerable<string> FilesIn(Point point, bool isCertain) =>
            from volume in volumes
            where point.Snapshots.ContainsKey(volume.Name)
            let contents = volume.ContentsIn(point.Capture with { From = point.Snapshots[volume.Name] })
            where
                isCertain
                    ? !point.HasWarnings && contents.All(files => files != "")
                    : contents.Any(files => files != "")
            select $"files of the volume {volume.Name}";
    }

    private bool IsIncomplete(string id) =>
        Damaged.Any(file =>
            file.Contains($"/points/{id}/", StringComparison.Ordinal)
            && (!File.Exists(file) || file.Contains("manifest", StringComparison.Ordinal))
        );

    private static List<Point> PointsIn(string folder) =>
        Directory.Exists($"{folder}/points")
            ? [.. Directory.GetDirectories($"{folder}/points").Order().Select(Point.Read).OfType<Point>()]
            : [];
}
