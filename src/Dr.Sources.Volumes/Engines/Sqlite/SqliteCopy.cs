using Dr.Errors;
using Dr.Modules.Nodes;
using Dr.Node.Protocol;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Editing;

namespace Dr.Sources.Volumes.Engines.Sqlite;

/// <summary>
/// Copies SQLite databases into Dr's directory on the node, under a reader's locks. Most images have no SQLite program, and no SQLite on
/// the node needs to parse a pod's files.
/// </summary>
internal sealed class SqliteCopy : IFileCopy
{
    // No copy has the index of the WAL, so that one is always removed from the snapshot.
    private static readonly string[] s_suffixes = ["", "-wal", "-journal", "-shm"];

    public string Method => "SQLite is copied with the other files, or under its own locks if it is too busy for that";

    public IEnumerable<string> RebuiltPathsOf(string database) => [$"{database}-shm"];

    public async Task<IReadOnlyDictionary<string, DrException>> RunAsync(
        SessionHost node,
        OpenVolume volume,
        IReadOnlyList<FoundDatabase> databases,
        SnapshotEditor editor,
        CancellationToken cancellationToken
    )
    {
        var space = new ReserveSpace(null, node.Folder, databases.Sum(database => database.Size));
        await using var session = await CopySession.StartAsync(node, space, null, cancellationToken);
        await session.RequestAsync(volume, cancellationToken);
        var failures = new Dictionary<string, DrException>();
        foreach (var (number, database) in databases.Index())
        {
            if (await CopyAsync(session, database.Path, $"{number}", cancellationToken) is { } failure)
            {
                failures[database.Path] = failure;
            }
        }

        await session.RequestAsync(new CloseVolume(), cancellationToken);
        var part = await session.StoreAsync([session.Scratch], cancellationToken);
        var copies = await (await editor.OpenAsync(part, cancellationToken)).OpenAsync(
            session.Scratch,
            cancellationToken
        );
        var root = await editor.OpenAsync("", cancellationToken);

        foreach (var (number, database) in databases.Index())
        {
            if (
                !failures.ContainsKey(database.Path)
                && !await ReplaceAsync(root, database.Path, copies, $"{number}", cancellationToken)
            )
            {
                failures[database.Path] = new SourceUnavailableException(
                    "its directory was created or moved during the backup",
                    "run the backup again"
                );
            }
        }

        return failures;
    }

    /// <returns>Null if it was copied.</returns>
    private static async Task<DrException?> CopyAsync(
        CopySession session,
        string path,
        string name,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await session.RequestAsync(new CopySqlite(path, name), cancellationToken);
            return null;
        }
        catch (SourceUnavailableException exception)
            when (exception.InnerException
                    is NodeException { Kind: not (FailureKind.NoSpace or FailureKind.NoReply) } cause
            )
        {
            return cause.Kind switch
            {
                // It may still exist under another name, so the snapshot keeps the files of the first pass.
                FailureKind.NotFound when !path.Contains('\uFFFD') => new SourceUnavailableException(
                    "it was moved or deleted during the backup",
                    "run the backup again"
                ),
                FailureKind.Locked => new SourceUnavailableException(
                    "its application did not release its lock within 5 s",
                    "if it uses locking_mode=EXCLUSIVE, list the volume under volumes.pause in dr.yaml"
                ),
                _ => new SourceUnavailableException(
                    $"its files could not be read, or changed in spite of its locks\n{cause.Reason}",
                    "list the volume under volumes.pause in dr.yaml"
                ),
            };
        }
    }

    /// <returns>Whether the snapshot has the database now.</returns>
    private static async Task<bool> ReplaceAsync(
        SnapshotDirectory root,
        string path,
        SnapshotDirectory copies,
        string copy,
        CancellationToken cancellationToken
    )
    {
        if (!copies.Has(copy))
        {
            throw new SourceUnavailableException("its copy on the node was removed", "run the backup again");
        }

        // restic has not seen a directory that was created after it had passed the parent.
        if (await root.FindAsync(FileSamples.DirectoryOf(path), cancellationToken) is not { } directory)
        {
            return false;
        }

        foreach (var suffix in s_suffixes)
        {
            var name = Path.GetFileName(path) + suffix;
            if (copies.Has(copy + suffix))
            {
                await directory.TakeAsync(name, copies, copy + suffix, cancellationToken);
            }
            else
            {
                await directory.RemoveAsync(name, cancellationToken);
            }
        }

        return true;
    }
}
