using Dr.Errors;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Databases;

/// <summary>A running server whose data directory is on a volume.</summary>
internal sealed record DatabaseServer(DatabaseEngine Engine, ServerProcess Process, VolumePlace Data)
{
    /// <summary>Its directories on volumes, by their name in the data directory. That directory itself is <c>.</c>.</summary>
    public IReadOnlyDictionary<string, VolumePlace> Parts { get; init; } =
        new Dictionary<string, VolumePlace> { ["."] = Data };

    /// <summary>The same for a primary and its replicas; null if that is unknown.</summary>
    public string? Family { get; init; }

    /// <summary>Has what the server reports about itself; null before a login.</summary>
    public IServerLogin? Login { get; init; }

    /// <inheritdoc cref="SnapshotDatabase.Member"/>
    public DatabaseMember? Member { get; init; }

    /// <summary>The smallest limit of its pods on temporary files.</summary>
    public long? EphemeralLimit { get; init; }

    /// <summary>Why it cannot be copied by its own mechanism, if that is known before a login.</summary>
    public DrException? Problem { get; init; }

    /// <summary>Its files on the volumes lack some of its data, so they do not replace its own mechanism, even if they are of one moment.</summary>
    public bool HasDataElsewhere { get; init; }

    public IReadOnlyList<string> Volumes => [.. Parts.Values.Select(place => place.Volume.Name).Distinct()];

    /// <summary>Changes when the server restarts.</summary>
    public string Key => $"{Process.NodeName} {Process.Key.Id} {Process.Key.Started}";

    /// <summary>Its data directory and its outermost other directories, as far as they are on one volume.</summary>
    public IEnumerable<SnapshotDatabase> On(string volume, Consistency consistency)
    {
        var paths = Parts
            .Values.Where(place => place.Volume.Name == volume)
            .Select(place => place.Path)
            .Distinct()
            .ToList();
        foreach (var path in paths)
        {
            var database = new SnapshotDatabase(Engine.Name, path, consistency);
            if (volume == Data.Volume.Name && path == Data.Path)
            {
                var parts = PartsElsewhere();
                yield return database with
                {
                    Version = Login?.Version,
                    Settings = Login?.DataSettings,
                    Member = Member,
                    Parts = parts.Count == 0 ? null : parts,
                };
            }
            else if (!paths.Exists(outer => outer != path && FileScan.IsWithin(path, outer)))
            {
                yield return database with
                {
                    PartOf = Data.Volume.Name,
                };
            }
        }
    }

    /// <inheritdoc cref="IServerEngine.LogInAsync"/>
    public async Task<IServerLogin> LogInAsync(CancellationToken cancellationToken) =>
        Problem is null ? await Engine.Server!.LogInAsync(this, cancellationToken) : throw Problem;

    private List<DatabasePart> PartsElsewhere() =>
        [
            .. from part in Parts
            where IsElsewhere(part.Key, part.Value)
            orderby part.Key.Length
            select new DatabasePart(part.Key, part.Value.Volume.Name, part.Value.Path),
        ];

    /// <summary>Whether a part is not where restoring its parent would put it.</summary>
    private bool IsElsewhere(string key, VolumePlace place)
    {
        var name = Path.IsPathRooted(key) ? Path.GetRelativePath(Data.Seen, key) : key;
        if (name == ".")
        {
            return false;
        }

        var first = name.Split('/')[0];
        var parentName = first != name && Parts.ContainsKey(first) ? first : ".";
        var parent = Parts[parentName];
        var usualPath = Path.Join(parent.Path, Path.GetRelativePath(parentName, name));
        return place.Volume != parent.Volume || place.Path != usualPath;
    }
}

/// <param name="Path">Relative to the volume; empty for its root.</param>
/// <param name="Seen">The path that the server has for it.</param>
internal sealed record VolumePlace(ClusterVolume Volume, string Path, string Seen)
{
    /// <summary>The start of the paths of this directory's entries whose names begin with this text, relative to the volume.</summary>
    public (string Volume, string Prefix) Prefix(string name) => (Volume.Name, $"{Path}/{name}".TrimStart('/'));

    /// <summary>A pattern of restic for files below this directory, relative to the volume.</summary>
    public (string Volume, string Pattern) Matching(string pattern) =>
        (Volume.Name, $"{ResticPattern.Literal($"/{Path}").TrimEnd('/')}/{pattern}");
}
