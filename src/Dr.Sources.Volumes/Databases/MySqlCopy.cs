using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Sources.Volumes.Editing;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Databases;

/// <summary>
/// A physical backup of MariaDB or MySQL, which takes the place of the server's files in the snapshot. The engine's own tool writes it
/// into a temporary directory in the container, because only that tool follows the redo log, and rereads torn pages.
/// </summary>
/// <param name="answer">What the script printed.</param>
internal sealed class MySqlCopy(MySqlLogin login, StoredPart part, string folder, IReadOnlyList<string> answer)
    : IServerCopy
{
    // A step is killed when the input ends. The shell waits for it, because the container's first process would not.
    private const string Steps = """
        exec 3<&0 </dev/null; umask 007; mkdir -m 700 "$scratch" || exit 1
        printf 'had %s\n' * .*
        step() {
          "$@" 3<&- >"$scratch/log" 2>&1 &
          child=$!
          { read -r _ <&3; trap '' TERM; kill -KILL $child; interrupt; } >/dev/null 2>&1 &
          watcher=$!
          wait $child; code=$?
          kill $watcher 2>/dev/null
          wait
          [ $code = 0 ] || { grep -i error "$scratch/log" >&2 || tail -n 1 "$scratch/log" >&2; }
          return $code
        }

        """;

    // A small redo log under load is overwritten within the default interval of a second. A failed attempt is repeated for that reason.
    // The tool takes every directory for a database, and fails on one that it cannot read. It cannot skip a name with a dot.
    private const string OfMariaDb = """
        interrupt() { true; }
        skipped=lost+found
        for entry in * .[!.]*; do
          [ -d "$entry" ] && [ ! -r "$entry" ] || continue
          [ "${entry#*.}" = "$entry" ] || { echo "the server may not read $entry in its data directory, so it must be removed" >&2; exit 1; }
          skipped="$skipped $entry"
        done
        for attempt in 1 2 3; do
          rm -rf "$scratch/data"
          step "$backup" --no-defaults --backup --socket="$socket" --user="$user" --datadir="$(pwd -P)" --log-copy-interval=20 \
            --databases-exclude="$skipped" --target-dir="$scratch/data" && break
          [ $code -le 128 ] && [ $attempt != 3 ] || exit 1
        done
        step "$backup" --defaults-file="$scratch/data/backup-my.cnf" --prepare --target-dir="$scratch/data" || exit 1
        rm -rf "$scratch"/data/.dr-* "$scratch"/data/xtrabackup_* "$scratch"/data/mariadb_backup_* "$scratch/data/backup-my.cnf"
        ! grep -qs '^using_gtid=[12]' master.info || echo gtid

        """;

    // The server continues a clone after its client has ended.
    private const string OfMySql = """
        clones() { sql "SELECT id FROM information_schema.processlist WHERE info LIKE 'CLONE LOCAL %${scratch##*/}/%'"; }
        interrupt() { for id in $(clones); do sql "KILL $id"; done; while [ -n "$(clones)" ]; do sleep 1; done; }
        if [ "$(sql "SELECT COUNT(*) FROM information_schema.plugins WHERE plugin_name = 'clone'")" = 0 ]; then
          sql "INSTALL PLUGIN clone SONAME 'mysql_clone.so'" || exit 1
          trap 'sql "UNINSTALL PLUGIN clone" 2>/dev/null' EXIT
        fi
        step "$client" --no-defaults --socket="$socket" --user="$user" --execute="CLONE LOCAL DATA DIRECTORY = '$scratch/data'" || exit 1

        """;

    private const string Hold = """
        rm -f "$scratch/log"; echo @end; read -r _ <&3 && echo @end; read -r _ <&3; true
        """;

    private const string SizeScript = """
        find "/proc/$1/cwd/" -type f ! -name '*.[0-9][0-9][0-9][0-9][0-9][0-9]' ! -name galera.cache -printf '%s\n' 2>/dev/null |
          awk '{ sum+=$1 } END { printf "%.0f\n", sum }'
        """;

    private const string Number = ".[0-9][0-9][0-9][0-9][0-9][0-9]";

    // What the backup has itself, and the logs and positions that would not match it. A user's own files must not match.
    private static readonly string[] s_ofBoth =
    [
        "ibdata[0-9]",
        "ib_logfile[0-9]",
        "ibtmp[0-9]",
        "undo[0-9][0-9][0-9]",
        "undo_[0-9][0-9][0-9]",
        "*.ibu",
        "*.ibd",
        "*/*.ibd",
        $"*relay-bin*{Number}",
        "*relay-bin*.index",
        "relay-log*.info",
        "tc.log",
        "galera.cache",
    ];

    private static readonly string[] s_ofMySql = ["#innodb_redo", "#innodb_temp", "#ib_*.dblwr", "#clone"];

    private static readonly string[] s_ofMariaDb =
    [
        "aria_log.[0-9]*",
        "ddl_recovery*.log",
        "#rocksdb",
        .. "frm par opt isl TRG TRN MAD MAI MYD MYI".Split(' ').Select(type => $"*/*.{type}"),
    ];

    public DatabaseServer Server => login.Server;

    // Without global transaction ids, a replica's position is in files, and it would apply events twice or skip some.
    public IEnumerable<(string Volume, string Pattern)> Excluded =>
        s_ofBoth
            .Concat(login.IsMariaDb ? s_ofMariaDb : s_ofMySql)
            .Concat(answer.Contains("gtid") ? [] : ["master.info"])
            .Select(Server.Data.Matching)
            .Concat(login.Logs.SelectMany(log => Named(log, Number, $"{Number}.idx", ".state")))
            .Concat(login.LogIndexes.SelectMany(index => Named(index, "")));

    /// <summary>Makes the backup, stores it, and removes it from the container.</summary>
    public static async Task<MySqlCopy> StartAsync(
        MySqlLogin login,
        SessionHost node,
        CancellationToken cancellationToken
    )
    {
        var script = MySqlLogin.Client + Steps + (login.IsMariaDb ? OfMariaDb : OfMySql) + Hold;
        var (session, directory) = await OpenAsync(login, node, script, cancellationToken);
        await using (session)
        {
            var scratch = SshCommandLine.Quote($"{directory.TrimEnd('/')}/{session.Scratch}");
            var answer = await session.RequestAsync($"{login.Variables} scratch={scratch}", cancellationToken);
            var part = await node.StoreAsync(session, [session.Scratch], cancellationToken);

            // The node removes the backup when the session ends, and restic ignores files that disappear.
            await session.RequestAsync("release", cancellationToken);
            return new MySqlCopy(login, part, $"{session.Scratch}/data", answer);
        }
    }

    public async Task FinishAsync(
        IReadOnlyDictionary<string, SnapshotEditor> editors,
        CancellationToken cancellationToken
    )
    {
        var editor = editors[Server.Data.Volume.Name];
        var backup = await (await editor.OpenAsync(part, cancellationToken)).OpenAsync(folder, cancellationToken);
        var data = await editor.OpenAsync(Server.Data.Path, cancellationToken);

        // A database that was created after the backup has left an empty directory, which would block its name.
        foreach (var key in data.Keys.Where(key => !answer.Select(TreeName.KeyOf).Contains($"had {key}")))
        {
            if (await data.ChildAsync(key, cancellationToken) is { Keys: [] })
            {
                await data.RemoveKeyAsync(key, cancellationToken);
            }
        }

        await data.MergeAsync(backup, cancellationToken);
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    // The logs may have a directory or a volume of their own.
    private IEnumerable<(string Volume, string Pattern)> Named(string name, params IEnumerable<string> suffixes) =>
        from place in Server.Parts.Values
        from suffix in suffixes
        select place.Matching(ResticPattern.Literal(name) + suffix);

    /// <summary>Starts the session in the server's temporary directory, or else beside its data directory on the volume.</summary>
    private static async Task<(NodeSession Session, string Directory)> OpenAsync(
        MySqlLogin login,
        SessionHost node,
        string script,
        CancellationToken cancellationToken
    )
    {
        var (server, process) = (login.Server, login.Server.Process);
        var measure = HostCommand.Shell(SizeScript, $"{process.Id}");
        var size = long.Parse(await node.Host.RequireAsync("measure the database", measure, cancellationToken), null);
        var (program, parent) = (process.Enter(script).Arguments, Path.GetDirectoryName(process.Directory) ?? "/");
        try
        {
            var limit = server.EphemeralLimit / 2 ?? long.MaxValue / 2;
            var disk = new SessionDisk(process.Id, login.TemporaryDirectory, size) { Limit = limit };
            return (await NodeSession.StartAsync(node, disk, program, cancellationToken), disk.Directory);
        }
        catch (SourceUnavailableException)
            when (server.Data.Path.Length > 0
                && process.LocationOf(parent) == Path.GetDirectoryName(process.LocationOf(process.Directory))
            )
        {
            var disk = new SessionDisk(process.Id, parent, size) { IsNodeDisk = server.Data.Volume.Path is not null };
            return (await NodeSession.StartAsync(node, disk, program, cancellationToken), disk.Directory);
        }
    }
}
