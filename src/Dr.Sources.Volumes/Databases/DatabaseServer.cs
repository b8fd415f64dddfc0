using Dr.Errors;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Editing;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Databases;

/// <summary>A running server whose data directory is on a volume.</summary>
internal sealed record DatabaseServer(ServerProcess Process, VolumePlace Data)
{
    /// <summary>Its directories on volumes, by their name in the data directory. That directory itself is <c>.</c>.</summary>
    public IReadOnlyDictionary<string, VolumePlace> Parts { get; init; } =
        new Dictionary<string, VolumePlace> { ["."] = Data };

    /// <summary>The same for a PostgreSQL primary and its replicas; null for other engines.</summary>
    public string? Family { get; init; }

    /// <summary>As the server reports it; null before a login.</summary>
    public string? Version { get; init; }

    /// <summary>The smallest limit of its pods on temporary files.</summary>
    public long? EphemeralLimit { get; init; }

    /// <summary>Why it cannot be copied by its own mechanism, if that is known before a login.</summary>
    public DrException? Problem { get; init; }

    public IReadOnlyList<string> Volumes => [.. Parts.Values.Select(place => place.Volume.Name).Distinct()];

    /// <summary>Changes when the server restarts.</summary>
    public string Key => $"{Process.Host.Name} {Process.Id} {Process.Started}";

    /// <summary>Its data directory and its outermost other directories, as far as they are on one volume.</summary>
    public IEnumerable<SnapshotDatabase> On(string volume, Consistency consistency)
    {
        var paths = Parts.Values.Where(place => place.Volume.Name == volume).Select(place => place.Path).Distinct();
        return from path in paths
            where
                (volume, path) == (Data.Volume.Name, Data.Path)
                || !paths.Any(outer => outer != path && FileScan.IsWithin(path, outer))
            let database = new SnapshotDatabase(Process.Engine, path, consistency)
            select volume == Data.Volume.Name && path == Data.Path
                ? database with
                {
                    Version = Version,
                    Parts = PartsElsewhere() is [_, ..] parts ? parts : null,
                }
                : database with
                {
                    PartOf = Data.Volume.Name,
                };
    }

    /// <summary>Logs in, and checks what the copy needs. Changes nothing.</summary>
    /// <exception cref="DrException">It cannot be copied by its own mechanism.</exception>
    public async Task<IServerLogin> LogInAsync(CancellationToken cancellationToken) =>
        Problem is not null ? throw Problem
        : Process.Engine == SnapshotDatabase.PostgreSql ? await PostgreSqlLogin.FindAsync(this, cancellationToken)
        : await MySqlLogin.FindAsync(this, cancellationToken);

    private List<DatabasePart> PartsElsewhere() =>
        [
            .. from part in Parts
            let name = Path.IsPathRooted(part.Key) ? Path.GetRelativePath(Data.Seen, part.Key) : part.Key
            let parent = Parts.ContainsKey(name.Split('/')[0]) && name.Contains('/') ? name.Split('/')[0] : "."
            let usual = Path.Join(Parts[parent].Path, Path.GetRelativePath(parent, name))
            where name != "." && (part.Value.Volume != Parts[parent].Volume || part.Value.Path != usual)
            orderby part.Key.Length
            select new DatabasePart(part.Key, part.Value.Volume.Name, part.Value.Path),
        ];
}

/// <param name="Path">Relative to the volume; empty for its root.</param>
/// <param name="Seen">The path that the server has for it.</param>
internal sealed record VolumePlace(ClusterVolume Volume, string Path, string Seen)
{
    /// <summary>A pattern of restic for files below this directory, relative to the volume.</summary>
    public (string Volume, string Pattern) Matching(string pattern) =>
        (Volume.Name, $"{ResticPattern.Literal($"/{Path}").TrimEnd('/')}/{pattern}");
}

internal interface IServerLogin
{
    /// <summary>For example <c>PostgreSQL 17.2 is copied in backup mode, with its WAL</c>.</summary>
    string Method { get; }

    /// <inheritdoc cref="SnapshotDatabase.Version"/>
    string Version { get; }

    string Engine { get; }

    /// <exception cref="DrException">The copy cannot start. Nothing is left behind.</exception>
    Task<IServerCopy> StartAsync(SessionHost node, CancellationToken cancellationToken);
}

/// <summary>The copy of a server, from before restic reads its volumes until after that. Disposing it releases the server.</summary>
internal interface IServerCopy : IAsyncDisposable
{
    DatabaseServer Server { get; }

    /// <summary>What restic leaves out when it reads the volumes.</summary>
    IEnumerable<(string Volume, string Pattern)> Excluded { get; }

    /// <summary>Completes the snapshots of its volumes.</summary>
    /// <param name="editors">By volume.</param>
    /// <exception cref="DrException">The snapshots are unusable.</exception>
    Task FinishAsync(IReadOnlyDictionary<string, SnapshotEditor> editors, CancellationToken cancellationToken);
}
