using Dr.Proofs;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Proving;

/// <summary>Lists the databases of a point with their sizes.</summary>
/// <param name="scratch">A private folder for temporary files.</param>
internal sealed class DatabaseListing(PointRepositories repositories, string scratch)
{
    // Beyond this, the whole volume is listed.
    private const int MaxPaths = 300;

    public async Task<List<StoredDatabase>> ReadAsync(
        VolumesFacts facts,
        DatabaseHistory history,
        CancellationToken cancellationToken
    )
    {
        var unrecognized = StoredDatabase.Unrecognized(facts, history).ToList();
        var (databases, sizes) = (
            StoredDatabase.Of(facts).Concat(unrecognized).ToList(),
            new Dictionary<(string, string), long>()
        );
        foreach (var snapshot in facts.Snapshots.Where(snapshot => snapshot.Files > 0))
        {
            var isOld = snapshot.Consistency == Consistency.Unknown;
            if (!isOld && PathsOn(snapshot).Count == 0)
            {
                continue;
            }

            var files = await ListAsync(snapshot, isOld ? [""] : [.. PathsOn(snapshot)], cancellationToken);
            databases =
            [
                .. databases.UnionBy(isOld ? StoredDatabase.Guess(snapshot, files) : [], database => database.Name),
            ];
            var paths = PathsOn(snapshot).ToHashSet();
            foreach (
                var (path, size) in files.SelectMany(file =>
                    WithParents(file.Path).Where(paths.Contains).Select(path => (path, file.Size))
                )
            )
            {
                sizes[(snapshot.Name, path)] = sizes.GetValueOrDefault((snapshot.Name, path)) + size;
            }

            // What is left of a removed or upgraded server is not a database.
            databases.RemoveAll(database =>
                database.Snapshot == snapshot && unrecognized.Contains(database) && !IsStillThere(database, files)
            );
        }

        return
        [
            .. databases
                .Where(database => database.Snapshot.Files > 0)
                .Select(database =>
                    database with
                    {
                        Bytes = database.Places.Sum(place => sizes.GetValueOrDefault(place)),
                    }
                ),
        ];

        List<string> PathsOn(VolumeSnapshot snapshot) =>
            [
                .. databases
                    .SelectMany(database => database.Places)
                    .Where(place => place.Claim == snapshot.Name)
                    .Select(place => place.Path),
            ];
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

    private static bool IsStillThere(StoredDatabase database, List<SnapshotFile> files)
    {
        var path = database.Database.Path;
        return database.IsFile
            ? files.Exists(file => file.Path == path)
            : files.Exists(file =>
                FileScan.IsWithin(file.Path, Path.Combine(path, "base/1"))
                || FileScan.IsWithin(file.Path, Path.Combine(path, "mysql"))
            ) && !files.Exists(file => file.Path == Path.Combine(path, "global/pg_control.old"));
    }

    private static IEnumerable<string> WithParents(string path) =>
        path.Length == 0 ? [path] : WithParents(Path.GetDirectoryName(path) ?? "").Prepend(path);
}
