using Dr.Proofs;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Proving;

/// <summary>Lists the databases of a point with their sizes.</summary>
/// <param name="scratch">A private folder for temporary files.</param>
internal sealed class DatabaseListing(PointRepositories repositories, EngineCatalog engines, string scratch)
{
    // Beyond this, the whole volume is listed.
    private const int MaxPaths = 300;

    public async Task<List<StoredDatabase>> ReadAsync(
        VolumesFacts facts,
        DatabaseHistory history,
        CancellationToken cancellationToken
    )
    {
        var unrecognized = StoredDatabase.Unrecognized(facts, history, engines).ToList();
        var databases = StoredDatabase.Of(facts, engines).Concat(unrecognized).ToList();
        var sizes = new Dictionary<(string Claim, string Path), long>();
        foreach (var snapshot in facts.Snapshots.Where(snapshot => snapshot.Files > 0))
        {
            var hasNoList = snapshot.Consistency == Consistency.Unknown;
            HashSet<string> paths = hasNoList ? [""] : PathsOn(snapshot, databases);
            if (paths.Count == 0)
            {
                continue;
            }

            var files = await ListAsync(snapshot, paths, cancellationToken);
            if (hasNoList)
            {
                databases =
                [
                    .. databases.UnionBy(StoredDatabase.Guess(snapshot, files, engines), database => database.Name),
                ];
            }

            AddSizes(sizes, snapshot.Name, PathsOn(snapshot, databases), files);

            // What is left of a removed or upgraded server is not a database.
            var names = files.ConvertAll(file => file.Path);
            databases.RemoveAll(database =>
                database.Snapshot == snapshot
                && unrecognized.Contains(database)
                && !database.Engine.HasRemains(database.Database.Path, names)
            );
        }

        databases.RemoveAll(database => database.Snapshot.Files == 0);
        return databases.ConvertAll(database =>
            database with
            {
                Bytes = database.Places.Sum(place => sizes.GetValueOrDefault(place)),
            }
        );
    }

    private static HashSet<string> PathsOn(VolumeSnapshot snapshot, List<StoredDatabase> databases) =>
        [
            .. databases
                .SelectMany(database => database.Places)
                .Where(place => place.Claim == snapshot.Name)
                .Select(place => place.Path),
        ];

    /// <summary>Adds each file to those of the paths that hold it.</summary>
    private static void AddSizes(
        Dictionary<(string Claim, string Path), long> sizes,
        string claim,
        HashSet<string> paths,
        List<SnapshotFile> files
    )
    {
        foreach (var file in files)
        {
            foreach (var path in WithParents(file.Path).Where(paths.Contains))
            {
                sizes[(claim, path)] = sizes.GetValueOrDefault((claim, path)) + file.Size;
            }
        }
    }

    private async Task<List<SnapshotFile>> ListAsync(
        VolumeSnapshot snapshot,
        HashSet<string> paths,
        CancellationToken cancellationToken
    ) =>
        await SnapshotListing
            .ReadAsync(
                await repositories.OpenAsync(snapshot),
                snapshot,
                paths.Count > MaxPaths ? [""] : paths,
                scratch,
                cancellationToken
            )
            .Where(file => WithParents(file.Path).Any(paths.Contains))
            .ToListAsync(cancellationToken);

    private static IEnumerable<string> WithParents(string path) =>
        path.Length == 0 ? [path] : WithParents(Path.GetDirectoryName(path) ?? "").Prepend(path);
}
