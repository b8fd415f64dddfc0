using System.Text.Json.Nodes;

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
            let contents = volume.ContentsIn(point.Capture)
            where
                point.Sources.Contains("volumes")
                && (
                    isCertain
                        ? !point.HasWarnings && contents.All(files => files != "")
                        : contents.Any(files => files != "")
                )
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

/// <param name="Capture">From the start of its backup to the end.</param>
internal sealed record Point(string Id, Period Capture, IReadOnlyList<string> Sources, bool HasWarnings)
{
    /// <returns>Null if the folder has no readable manifest.</returns>
    public static Point? Read(string folder)
    {
        try
        {
            var manifest = JsonNode.Parse(File.ReadAllText($"{folder}/manifest.json"))!;
            return new Point(
                Path.GetFileName(folder),
                new Period((DateTimeOffset)manifest["startedAt"]!, (DateTimeOffset)manifest["completedAt"]!),
                [.. manifest["sources"]!.AsObject().Select(source => source.Key)],
                manifest["findings"]!.AsArray().Any(finding => $"{finding!["severity"]}" != "notice")
            );
        }
        catch (Exception exception) when (exception is IOException or System.Text.Json.JsonException)
        {
            return null;
        }
    }
}
