using System.Text;
using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Sources.Volumes.Editing;

namespace Dr.Sources.Volumes.Databases;

/// <summary>
/// Copies SQLite databases into Dr's directory on the node. Most images have no SQLite program, and no SQLite on the node needs to
/// parse a pod's files.
/// </summary>
internal static class SqliteCopy
{
    private const string Script = $$"""
        {{SqliteScript.Functions}}
        IFS= read -r scratch && mkdir -m 700 "$scratch" && echo @end || exit 1
        while read -r number name; do
          target=$scratch/$number file=$(printf '%s' "$name" | base64 -d)
          copy; code=$?
          [ $code = 0 ] || rm -f "$target" "$target-wal" "$target-journal"
          printf '%s\n' $code @end
        done
        """;

    private const string Copied = "0";
    private const string Deleted = "2";

    private static readonly string[] s_suffixes = ["", "-wal", "-journal", "-shm"];

    /// <summary>Whether a file belongs to a database.</summary>
    public static bool IsFileOf(string database, string file) =>
        file.StartsWith(database, StringComparison.Ordinal) && FilesOf(database).Contains(file);

    /// <summary>Without the index of its WAL, which SQLite rebuilds.</summary>
    public static IEnumerable<string> FilesOf(string database) =>
        s_suffixes.SkipLast(1).Select(suffix => database + suffix);

    /// <summary>Replaces the databases in a snapshot.</summary>
    /// <param name="directory">The volume on the node, without links.</param>
    /// <returns>By path: why a database was not replaced. And the paths that the snapshot does not have.</returns>
    /// <exception cref="DrException">None was replaced.</exception>
    public static async Task<(Dictionary<string, DrException> Failures, List<string> Absent)> RunAsync(
        SessionHost node,
        string directory,
        IReadOnlyList<FoundDatabase> databases,
        SnapshotEditor editor,
        CancellationToken cancellationToken
    )
    {
        await using var session = await NodeSession.StartAsync(
            node,
            new SessionDisk(null, node.Folder, databases.Sum(database => database.Size)),
            HostCommand.Shell(Script).Arguments,
            cancellationToken
        );
        await session.RequestAsync($"{node.Folder}/{session.Scratch}", cancellationToken);
        var results = new List<(string Path, string Number, string Code)>();
        foreach (var (number, database) in databases.Index())
        {
            var name = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{directory}/{database.Path}"));
            var code = (await session.RequestAsync($"{number} {name}", cancellationToken))[0];

            // A name that is not valid UTF-8 is not found.
            results.Add((database.Path, $"{number}", database.Path.Contains('\uFFFD') ? "" : code));
        }

        var part = await node.StoreAsync(session, [session.Scratch], cancellationToken);

        // The node removes the copies when the session ends, and restic ignores files that disappear.
        await session.RequestAsync("none", cancellationToken);
        var root = await editor.OpenAsync(part, cancellationToken);
        var copies = await root.OpenAsync(session.Scratch, cancellationToken);
        var (volume, absent) = (await editor.OpenAsync("", cancellationToken), new List<string>());
        foreach (var (path, number, _) in results.Where(result => result.Code is Copied or Deleted))
        {
            // A directory that was created after restic had passed its parent is left to the next backup.
            var folder = await volume.FindAsync(Path.GetDirectoryName(path)!, cancellationToken);
            if (folder is null || !copies.Has(number))
            {
                absent.Add(path);
            }

            if (folder is null)
            {
                continue;
            }

            foreach (
                var (name, copy) in s_suffixes.Select(suffix => (Path.GetFileName(path) + suffix, number + suffix))
            )
            {
                await (
                    copies.Has(copy)
                        ? folder.TakeAsync(name, copies, copy, cancellationToken)
                        : folder.RemoveAsync(name, cancellationToken)
                );
            }
        }

        var failures = results
            .Where(result => result.Code is not (Copied or Deleted))
            .ToDictionary(result => result.Path, result => Problem(result.Code, node.Host.Name));
        return (failures, absent);
    }

    private static DrException Problem(string code, string node) =>
        code switch
        {
            "3" => new SourceUnavailableException(
                "its application did not release its lock within 5 s",
                "if it uses locking_mode=EXCLUSIVE, list the volume under volumes.pause in dr.yaml"
            ),
            "4" => new SourceUnavailableException(
                $"Dr cannot take its locks, because {node} has neither perl nor python3",
                "install one of them on the node"
            ),
            _ => new SourceUnavailableException(
                "its files could not be read, or changed in spite of its locks",
                "list the volume under volumes.pause in dr.yaml"
            ),
        };
}
