using Dr.Errors;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Databases;

/// <summary>A way into a MySQL or MariaDB server as its administrator, with the client of its container.</summary>
/// <param name="Variables">See <see cref="ServerProcess.Variables"/>.</param>
/// <param name="TemporaryDirectory">As the server sees it.</param>
internal sealed record MySqlLogin(DatabaseServer Server, string Variables, string Version, string TemporaryDirectory)
    : IServerLogin
{
    /// <summary>Defines <c>sql STATEMENTS</c>, and <c>$backup</c> as MariaDB's backup program.</summary>
    public const string Client = """
        client=$(command -v "$client" || command -v mysql || command -v mariadb) || { echo 'the image has neither mariadb nor mysql' >&2; exit 1; }
        backup=$(command -v mariadb-backup || command -v mariabackup)
        sql() { "$client" --no-defaults --socket="$socket" --user="$user" --connect-timeout=10 --batch --skip-column-names --execute="$1"; }

        """;

    // Only an administrator may read the table of accounts. MySQL's clone leaves tables of other engines empty.
    private const string Probe = """
        sql "SELECT @@version, @@tmpdir, (SELECT COUNT(*) > 0 FROM mysql.user) /*!80017 , (SELECT COUNT(*) FROM information_schema.tables
          WHERE engine <> 'InnoDB' AND table_schema NOT IN ('mysql', 'performance_schema', 'information_schema')) */" || exit
        echo "$backup"
        """;

    public bool IsMariaDb => Version.Contains(SnapshotDatabase.MariaDb, StringComparison.Ordinal);

    public string Method =>
        IsMariaDb
            ? $"MariaDB {Version.Split('-')[0]} is copied with mariadb-backup"
            : $"MySQL {Version.Split('-')[0]} is copied with its clone plugin";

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
                if (result.Succeeded && result.Output.Split('\n') is [var row, var backup, ..])
                {
                    var values = row.Split('\t');
                    var login = new MySqlLogin(server, variables, values[0], values[1].Split(':')[0]);
                    return login.Checked(backup.Length > 0, values.ElementAtOrDefault(3));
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

    /// <param name="otherTables">How many tables are not InnoDB's; null if the server is too old to clone.</param>
    private MySqlLogin Checked(bool hasBackup, string? otherTables) =>
        (
            IsMariaDb ? (hasBackup ? null : "its image has no mariadb-backup")
            : otherTables is null ? $"MySQL {Version} has no clone plugin, which came with 8.0.17"
            : otherTables != "0" ? "it has tables of another engine than InnoDB, which a clone leaves empty"
            : null
        )
            is { } problem
            ? throw new SourceUnavailableException(
                problem,
                "change that, or list the volume under volumes.pause in dr.yaml"
            )
            : this;
}
