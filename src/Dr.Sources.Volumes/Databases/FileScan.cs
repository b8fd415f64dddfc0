using System.Text.RegularExpressions;
using Dr.Infrastructure.Hosts;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Databases;

/// <summary>The databases that the files of a volume show, and whether they changed between two listings.</summary>
internal sealed partial record FileScan(
    IReadOnlyList<FoundDatabase> Databases,
    IReadOnlyList<string> Changed,
    bool IsUnchanged
)
{
    /// <summary>
    /// Defines <c>list</c>, which prints one line for each entry of <c>$path</c>; <c>databases</c>, which reads such a listing;
    /// and <c>changes BEFORE AFTER</c>. A line break in a name is printed as the byte 1.
    /// </summary>
    /// <remarks>SQLite and bbolt files have any name. Their size is a multiple of 512, so only the first bytes of such files are read.</remarks>
    public const string Functions =
        $"marks='{Marks}'\n"
        + """
            list() {
              find "$path/" \( -name '.dr-before-*' -o -name '.dr-restore-*' -o -name '.dr-copy-*' \) -prune -o -printf '%y %s %C@,%T@ %i %P\0' 2>/dev/null |
                tr '\n\0' '\001\n'
            }
            probe='
              magic() { head -q -c 20 -- "$@" 2>/dev/null | od -An -v -tx1 -w20 | tr -d " " | sed -n "s/^53514c69746520666f726d6174203300.*/SQLite/p; s/^0\{16\}0400.\{12\}edda0ced$/bbolt/p"; }
              [ -n "$(magic "$@")" ] || exit 0
              for file; do
                engine=$(magic "$file")
                [ -z "$engine" ] || printf "found %s %s %s\0" $engine $(($(stat -c %s -- "$file" "$file-wal" 2>/dev/null | tr "\n" +) 0)) "${file#./}"
              done | tr "\n\0" "\001\n"'
            marked='
              texts() { for text; do [ ! -f "$text" ] || [ -L "$text" ] || { timeout 5 head -c 48 -- "$text"; echo; }; done 2>/dev/null; }
              for file; do
                folder=${file%/*}
                case $file in
                  (*/pg_control) version=$(texts "$folder/../PG_VERSION" | grep -axE "[0-9.]+") ;;
                  (*/ibdata1 | */aria_log_control) version=$(texts "$folder/ib_logfile0" "$folder/#innodb_redo/"*[0-9] "$folder/"*_upgrade_info |
                    grep -aoE "[0-9]+[.][0-9]+[.][0-9]+" | sort -V) ;;
                  (*) version= ;;
                esac
                printf "found -%s 0 %s\0" "$(echo "$version" | tail -n 1)" "${file#./}"
              done | tr "\n\0" "\001\n"'
            databases() (
              cd "$path" || exit 1
              each() { printf %s "tr '\\\\n\\\\001' '\\\\0\\\\n' | xargs -0 -r -n 100 sh -c \"\$$1\" sh"; }
              probe=$probe marked=$marked awk -v marks="$marks" -v read="$(each probe)" -v describe="$(each marked)" '
                $1 == "f" {
                  name=substr($0, length($1 $2 $3 $4) + 5)
                  if (name~marks) marked[++count]=name
                  else if ($2 > 0 && $2 % 512 == 0) print "./" name | read
                }
                END { close(read); for (i=1; i<=count; i++) print "./" marked[i] | (describe); close(describe) }'
            )
            changes() {
              if cmp -s "$@"; then echo unchanged; return; fi
              LC_ALL=C sort -T "$work" "$@" | LC_ALL=C uniq -u | cut -d ' ' -f 5- | LC_ALL=C sort -u -T "$work" | head -n 50000 | sed 's/^/changed /'
            }

            """;

    // The names that the other engines are recognized by.
    private const string Marks =
        "(^|/)(global/pg_control|ibdata1|aria_log_control|WiredTiger[.]turtle|MANIFEST-[0-9]+|[^/]*[.]aof)$";

    // As in the script. Beyond that, or if a listing failed, every file counts as changed.
    private const int MaxChanges = 50000;

    private const string Script = Functions + "path=$1; list | databases";

    public static FileScan None { get; } = new([], [], IsUnchanged: false);

    public static FileScan Parse(IEnumerable<string> lines)
    {
        var words = lines.Select(line => line.Replace('\u0001', '\n')).ToLookup(line => line.Split(' ', 2)[0]);
        var found = words["found"]
            .Select(line => line.Split(' ', 4))
            .Where(fields => fields.Length == 4)
            .Select(fields => Recognize(fields[1], long.Parse(fields[2], provider: null), fields[3]));
        return new FileScan(
            Merge(found),
            [.. words["changed"].Select(line => line["changed ".Length..])],
            words.Contains("unchanged")
        );
    }

    /// <summary>The databases that the names and sizes of files suggest. Only its content can confirm an SQLite database.</summary>
    public static List<FoundDatabase> OfNames(IEnumerable<(string Path, long Size)> files) =>
        Merge(
            from file in files
            let isSqlite = file.Size > 0
                && file.Size % 512 == 0
                && Path.GetExtension(file.Path) is ".db" or ".db3" or ".sqlite" or ".sqlite3"
            where isSqlite || Marked().IsMatch(file.Path)
            select Recognize(isSqlite ? SnapshotDatabase.Sqlite : "-", file.Size, file.Path)
        );

    /// <summary>Lists a directory once.</summary>
    /// <exception cref="HostException">The node cannot be reached, or the time is over.</exception>
    public static async Task<FileScan> RunAsync(IHost host, string directory, CancellationToken cancellationToken)
    {
        var command = HostCommand.Shell(Script, directory) with { OutputLimit = 64 << 20 };
        return Parse((await host.RunAsync(command, cancellationToken)).Output.Split('\n'));
    }

    /// <summary>Adds what its files show to the database of a running server. MariaDB's server may have MySQL's name.</summary>
    public SnapshotDatabase Complete(SnapshotDatabase running) =>
        Databases.FirstOrDefault(found => found.Engine != SnapshotDatabase.RocksDb && found.BelongsTo(running))
            is { } files
            ? running with
            {
                Engine = files.Engine,
                Version = running.Version ?? files.Version,
            }
            : running;

    public bool HasChanged(string engine, string path) =>
        (Changed.Count is 0 or MaxChanges && !IsUnchanged)
        || Changed.Any(file =>
            engine switch
            {
                SnapshotDatabase.Sqlite => SqliteCopy.IsFileOf(path, file),
                SnapshotDatabase.Redis => IsWithin(file, path) && file.Contains(".aof", StringComparison.Ordinal),
                _ => IsWithin(file, path),
            }
        );

    /// <summary>For paths relative to a volume.</summary>
    public static bool IsWithin(string path, string directory) => NodeDirectories.IsWithin($"/{path}", $"/{directory}");

    private static List<FoundDatabase> Merge(IEnumerable<FoundDatabase> marks)
    {
        var found = marks.ToHashSet();
        return
        [
            .. found
                .Where(database =>
                    database.Engine != SnapshotDatabase.MySql
                    || !found.Contains(database with { Engine = SnapshotDatabase.MariaDb })
                )
                .OrderBy(database => database.Path, StringComparer.Ordinal),
        ];
    }

    /// <param name="engine">For a file that is known by its name: <c>-</c>, and the version of its server.</param>
    private static FoundDatabase Recognize(string engine, long size, string file)
    {
        var directory = Path.GetDirectoryName(file) ?? "";
        FoundDatabase found =
            engine[0] != '-'
                ? new(engine, file, size)
                : Path.GetFileName(file) switch
                {
                    "pg_control" => new(SnapshotDatabase.PostgreSql, Path.GetDirectoryName(directory) ?? "", 0),
                    "ibdata1" => new(SnapshotDatabase.MySql, directory, 0),
                    "aria_log_control" => new(SnapshotDatabase.MariaDb, directory, 0),
                    "WiredTiger.turtle" => new(SnapshotDatabase.MongoDb, directory, 0),
                    [.., '.', 'a', 'o', 'f'] => new(SnapshotDatabase.Redis, directory, 0),
                    _ => new(SnapshotDatabase.RocksDb, directory, 0),
                };
        return engine is ['-', _, ..] ? found with { Version = engine[1..] } : found;
    }

    [GeneratedRegex(Marks)]
    private static partial Regex Marked();
}

/// <param name="Path">Its file or directory, relative to the volume.</param>
/// <param name="Size">Of a database in one file, with its WAL; otherwise 0.</param>
internal sealed record FoundDatabase(string Engine, string Path, long Size)
{
    /// <inheritdoc cref="SnapshotDatabase.Version"/>
    public string? Version { get; init; }

    /// <summary>Whether these are the files of a running server. MariaDB may have RocksDB inside, and may have MySQL's name.</summary>
    public bool BelongsTo(SnapshotDatabase server) =>
        Engine == SnapshotDatabase.RocksDb
            ? FileScan.IsWithin(Path, server.Path)
            : Path == server.Path
                && (Engine == server.Engine || Engine is SnapshotDatabase.MySql or SnapshotDatabase.MariaDb);
}
