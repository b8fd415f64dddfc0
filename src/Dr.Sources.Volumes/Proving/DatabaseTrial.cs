using Dr.Errors;
using Dr.Infrastructure.Confinement;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Sandboxes;
using Dr.Proofs;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Engines;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Proving;

/// <summary>Restores one database with all its directories into the sandbox, lets its engine check it, and removes it.</summary>
internal sealed class DatabaseTrial(
    PointRepositories repositories,
    VolumesFacts facts,
    Sandbox sandbox,
    EnginePrograms programs,
    SqliteBatches batches
)
{
    // Only files and directories remain, so that nothing leads out of the folder. Then the parts are linked by their names.
    // It prints the links that were not parts, and "pg_wal" if that was only a mount point.
    private const string Prepare = """
        cd "$1" && chmod -R u+rwX,go= . || exit 1
        owner=$2; shift 2; number=0
        find data -type l -printf '%P\n'
        find . ! -type f ! -type d -delete || exit 1
        for name; do
          number=$((number + 1))
          rm -rf "data/$name" && mkdir -m 700 -p "$(dirname "data/$name")" && ln -s "$PWD/$number" "data/$name" || exit 1
        done
        [ ! -e data/PG_VERSION ] || [ -d data/pg_wal/archive_status ] || echo pg_wal
        [ ! -e data/ibdata2 ] || echo ibdata2
        [ -z "$owner" ] || chown -hR "$owner:$owner" .
        """;

    private static readonly string[] s_notData = ["log", "pg_log", "pg_stat_tmp"];

    /// <returns>The database as its restored files have shown it, and null for the verdict if they are not a database.</returns>
    /// <exception cref="DrException">The store failed, or its data is damaged.</exception>
    public async Task<(StoredDatabase Database, EngineVerdict? Verdict)> RunAsync(
        StoredDatabase stored,
        bool isGuess,
        CancellationToken cancellationToken
    )
    {
        if (await batches.FindPassedAsync(stored, cancellationToken) is { } passed)
        {
            return (stored, passed);
        }

        var folder = sandbox.NewFolder("volume-database");
        try
        {
            var (verdict, elsewhere) = await RestoreAsync(stored, folder, cancellationToken);
            if (verdict is not null)
            {
                return (stored, verdict);
            }

            if (isGuess)
            {
                var path = stored.IsFile ? Path.GetFileName(stored.Database.Path) : "";
                var scan = await FileScan.RunAsync(sandbox.Host, Path.Combine(folder, "data"), cancellationToken);
                if (
                    scan.Databases.FirstOrDefault(found => found.Path == path && found.Engine == stored.Database.Engine)
                    is not { } found
                )
                {
                    return (stored, null);
                }

                stored = stored with { Database = stored.Database with { Version = found.Version } };
            }

            return (
                stored,
                await FindObstacleAsync(stored, cancellationToken)
                    ?? await CheckAsync(stored, folder, elsewhere, cancellationToken)
            );
        }
        finally
        {
            await RestoredFiles.RemoveAsync(sandbox.Host, folder);
        }
    }

    /// <summary>Why this machine cannot check it; null if it may.</summary>
    public async Task<EngineVerdict?> FindObstacleAsync(StoredDatabase stored, CancellationToken cancellationToken)
    {
        const string Yourself =
            "restore its claim under another name from time to time, and check it with its own tools";
        var database = stored.Database;
        return await programs.FindAsync(database.Engine, database.Version, cancellationToken) switch
        {
            null => EngineVerdict.NotChecked(
                database
                    is {
                        Engine: SnapshotDatabase.PostgreSql or SnapshotDatabase.MySql or SnapshotDatabase.MariaDb,
                        Version: null
                    }
                    ? "its files do not show the version of its server"
                    : $"Dr has no check for {stored.Row.Database}",
                Yourself
            ),
            { Path: null } server => EngineVerdict.NotChecked($"{server.Name} is not on this machine", server.Hint),
            _ when stored.Places.Any(place => place.Path.Contains('\uFFFD')) => EngineVerdict.NotChecked(
                "its path is not valid UTF-8",
                "rename it"
            ),
            _ when stored.Places.FirstOrDefault(place =>
                    Find(place.Claim)?.CapturedAt is null || Find(place.Claim)!.IsStale != stored.Snapshot.IsStale
                )
                    is ({ } claim, _) => new EngineVerdict(
                SourceProofState.Abnormal,
                $"its claim {claim} is missing in this point, or is of another backup",
                Hint: "fix the findings of the backup, then run it again"
            ),
            _ => null,
        };
    }

    private VolumeSnapshot? Find(string claim) => facts.Snapshots.FirstOrDefault(snapshot => snapshot.Name == claim);

    // The directories of MySQL's logs are not needed, and it could not find InnoDB files under another path.
    private static IReadOnlyList<DatabasePart> PartsOf(SnapshotDatabase database) =>
        database.Engine == SnapshotDatabase.PostgreSql ? database.Parts ?? [] : [];

    private async Task<(EngineVerdict? Failure, string? Elsewhere)> RestoreAsync(
        StoredDatabase stored,
        string folder,
        CancellationToken cancellationToken
    )
    {
        var (database, parts) = (stored.Database, PartsOf(stored.Database));
        IEnumerable<(VolumeSnapshot, string, string)> directories =
        [
            (stored.Snapshot, stored.IsFile ? Path.GetDirectoryName(database.Path)! : database.Path, "data"),
            .. parts.Select((part, index) => (Find(part.Claim)!, part.Path, $"{index + 1}")),
        ];
        foreach (var (snapshot, path, name) in directories)
        {
            var files = stored.IsFile ? SqliteCopy.FilesOf(Path.GetFileName(database.Path)) : [];
            var result = await RestoredFiles.RestoreAsync(
                await repositories.OpenAsync(snapshot),
                snapshot,
                path,
                files,
                Path.Combine(folder, name),
                cancellationToken
            );
            if (!result.Succeeded)
            {
                return (NotRestored(ResticOutput.Reason(result)), null);
            }
        }

        var owner = Environment.IsPrivilegedProcess ? $"{ConfinedFolder.UnprivilegedId}" : "";
        var command = HostCommand.Shell(Prepare, [folder, owner, .. parts.Select(part => part.Name)]) with
        {
            Timeout = Timeout.InfiniteTimeSpan,
        };
        var prepared = await sandbox.Host.RunAsync(command, cancellationToken);

        // Configuration files, certificates and sockets have a dot in their names.
        var elsewhere = prepared
            .Output.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Except(parts.Select(part => part.Name))
            .Except(s_notData)
            .FirstOrDefault(name => !stored.IsFile && (name.Contains('/') || !name.Contains('.')));
        return (prepared.Succeeded ? null : NotRestored(prepared.LastLine), elsewhere);

        static EngineVerdict NotRestored(string why) =>
            EngineVerdict.NotChecked(
                "its files could not be restored on this machine",
                "check the free space of the sandbox, then prove the point again",
                why
            );
    }

    private async Task<EngineVerdict> CheckAsync(
        StoredDatabase stored,
        string folder,
        string? elsewhere,
        CancellationToken cancellationToken
    )
    {
        var database = stored.Database;
        var server = (await programs.FindAsync(database.Engine, database.Version, cancellationToken))!;
        var confined = new ConfinedFolder(folder, server.Folders, sandbox.Clock);
        var verdict = await (
            database.Engine switch
            {
                SnapshotDatabase.PostgreSql => PostgreSqlCheck.RunAsync(
                    confined,
                    database.Version!,
                    sandbox.Clock,
                    cancellationToken
                ),
                SnapshotDatabase.Sqlite => SqliteCheck.RunAsync(
                    confined,
                    server.Path!,
                    Path.GetFileName(database.Path),
                    cancellationToken
                ),
                _ => MySqlCheck.RunAsync(confined, server, sandbox.Clock, cancellationToken),
            }
        );

        // Only a copy by the engine's own method is known to have all its files where Dr has put them.
        var mayLackFiles = elsewhere is not null
            ? database.Consistency != Consistency.Database || elsewhere == "ibdata2"
            : verdict.State == SourceProofState.Failed
                && database.Consistency != Consistency.Database
                && PartsOf(database).Count < database.Parts?.Count;
        return mayLackFiles
            ? EngineVerdict.NotChecked(
                "it has files that Dr cannot put together here",
                "see \"What the check needs\" in docs/reference/databases.md",
                elsewhere is null ? verdict.Detail : $"{elsewhere} is a link, is empty, or needs a setting"
            )
            : verdict;
    }
}
