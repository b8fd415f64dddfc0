using Dr.Errors;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Databases;

/// <summary>A way into a MySQL or MariaDB server as its administrator, with the client of its container.</summary>
/// <param name="Variables">See <see cref="ServerProcess.Variables"/>.</param>
/// <param name="Settings">By name: some of its variables, and what the probe found.</param>
internal sealed record MySqlLogin(DatabaseServer Server, string Variables, ILookup<string, string> Settings)
    : IServerLogin
{
    /// <summary>Defines <c>sql STATEMENTS</c>, and <c>$backup</c> as MariaDB's backup program.</summary>
    public const string Client = """
        client=$(command -v "$client" || command -v mysql || command -v mariadb) || { echo 'the image has neither mariadb nor mysql' >&2; exit 1; }
        backup=$(command -v mariadb-backup || command -v mariabackup)
        sql() { "$client" --no-defaults --socket="$socket" --user="$user" --connect-timeout=10 --batch --skip-column-names --execute="$1"; }

        """;

    // Only an administrator may read the table of accounts. MariaDB marks a table in another directory with a file .isl, or with links.
    private const string Probe = """
        sql "SELECT 'accounts', COUNT(*) FROM mysql.user; SHOW VARIABLES WHERE Variable_name IN ('version', 'tmpdir', 'datadir',
            'innodb_data_home_dir', 'innodb_data_file_path', 'innodb_log_group_home_dir', 'innodb_undo_directory', 'aria_log_dir_path',
            'log_bin_basename', 'log_bin_index', 'relay_log_basename', 'relay_log_index');
          SELECT 'clone', 0 /*!80017 + 1 */" || exit
        [ -z "$backup" ] || printf 'backup\tfound\n'
        for file in */*.isl; do [ ! -e "$file" ] || printf 'elsewhere\ttable\n'; done
        for file in */ */*.M[AY][DI] */*.ibd; do [ ! -L "${file%/}" ] || printf 'elsewhere\tlink\n'; done
        case $(sql 'SELECT @@version') in (*MariaDB* | 5.*) exit 0 ;; esac
        sql "SELECT DISTINCT 'engine', engine FROM information_schema.tables
            WHERE engine <> 'InnoDB' AND table_schema NOT IN ('mysql', 'performance_schema', 'information_schema');
          SELECT 'elsewhere', 'tablespace' FROM information_schema.files WHERE engine = 'InnoDB' AND file_name NOT LIKE './%' AND file_type <> 'TEMPORARY' AND LOCATE(@@datadir, file_name) <> 1"
        """;

    private static readonly string[] s_directories =
    [
        "innodb_data_home_dir",
        "innodb_log_group_home_dir",
        "innodb_undo_directory",
        "aria_log_dir_path",
    ];

    /// <summary>As the server sees it.</summary>
    public string TemporaryDirectory => Setting("tmpdir").Split(':')[0];

    /// <summary>What begins the names of its binary logs and relay logs.</summary>
    public IEnumerable<string> Logs =>
        Relative("log_bin_basename", "relay_log_basename").Select(path => Path.GetFileName(path));

    public IEnumerable<string> LogIndexes =>
        Relative("log_bin_index", "relay_log_index").Select(path => Path.GetFileName(path));

    public string Version => Setting("version").Split('-')[0];

    // The backup puts all files into one directory, on which a server with such settings would not start.
    private bool HasFilesElsewhere =>
        Settings.Contains("elsewhere")
        || Relative(s_directories).Any(path => path != ".")
        || Setting("innodb_data_file_path").Contains('/');

    public bool IsMariaDb => Setting("version").Contains(SnapshotDatabase.MariaDb, StringComparison.Ordinal);

    public string Engine => IsMariaDb ? SnapshotDatabase.MariaDb : SnapshotDatabase.MySql;

    public string Method =>
        IsMariaDb
            ? $"MariaDB {Version} is copied with mariadb-backup"
            : $"MySQL {Version} is copied with its clone plugin";

    /// <exception cref="DrException">No login works, or the server cannot be copied while it runs.</exception>
    public static async Task<MySqlLogin> FindAsync(DatabaseServer server, CancellationToken cancellationToken)
    {
        var process = server.Process;
        var environment = await process.ReadEnvironmentAsync(cancellationToken);
        var accounts = await new ServerCredentials(process, environment).ReadAsync(
            ServerCredentials.MySql,
            ["root", "mysql"],
            cancellationToken
        );
        string? refusal = null;
        foreach (var socket in (await MySqlFiles.ReadAsync(process, cancellationToken)).Sockets.Take(1))
        {
            foreach (var account in accounts)
            {
                var variables = process.Variables(
                    environment,
                    ("client", process.Engine == SnapshotDatabase.MariaDb ? "mariadb" : "mysql"),
                    ("socket", socket),
                    ("user", account.User),
                    ("MYSQL_PWD", account.Password)
                );
                var result = await process.RunAsync(Client + Probe, variables, cancellationToken);
                if (result.Succeeded)
                {
                    var rows = result.Output.Split('\n').Select(line => line.Split('\t', 2));
                    return new MySqlLogin(server, variables, rows.ToLookup(row => row[0], row => row[^1])).Checked();
                }

                refusal ??= result.LastLine;
            }
        }

        throw new SourceUnavailableException(
            $"Dr cannot log in as root\n{refusal ?? "the server has no socket"}",
            "give its container the root password in MARIADB_ROOT_PASSWORD or MYSQL_ROOT_PASSWORD, or list the volume under volumes.pause in dr.yaml"
        );
    }

    public async Task<IServerCopy> StartAsync(SessionHost node, CancellationToken cancellationToken) =>
        await MySqlCopy.StartAsync(this, node, cancellationToken);

    /// <summary>Without the variables, which hold the password.</summary>
    public override string ToString() => Method;

    private string Setting(string name) => Settings[name].FirstOrDefault("");

    private IEnumerable<string> Relative(params IEnumerable<string> names) =>
        from path in names.Select(Setting)
        where path.Length > 0
        select Path.GetRelativePath(Setting("datadir"), Path.Combine(Setting("datadir"), path)).TrimEnd('/');

    private MySqlLogin Checked() =>
        (
            HasFilesElsewhere ? "it has logs, tables or tablespaces in a directory of their own"
            : IsMariaDb ? (Settings.Contains("backup") ? null : "its image has no mariadb-backup")
            : Setting("clone") != "1" ? $"MySQL {Version} has no clone plugin, which came with 8.0.17"
            : Settings.Contains("engine") ? "it has tables of another engine than InnoDB, which a clone leaves empty"
            : null
        )
            is { } problem
            ? throw new SourceUnavailableException(
                problem,
                "change that, or list the volume under volumes.pause in dr.yaml"
            )
            : this;
}
