using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Nodes;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Engines.MySql;

/// <summary>A way into a MySQL or MariaDB server as its administrator, with the client of its container.</summary>
/// <param name="Variables">See <see cref="ServerProcess.Variables"/>.</param>
/// <param name="Settings">By name: some of its variables, and what the probe found.</param>
internal sealed record MySqlLogin(DatabaseServer Server, string Variables, ILookup<string, string> Settings)
    : IServerLogin
{
    /// <summary>Begins each script that runs in the server's container.</summary>
    public static readonly string Client = EmbeddedScript.Read(typeof(MySqlLogin), "client.sh");

    private static readonly string s_probe =
        Client + MySqlRecovery.FindTables + EmbeddedScript.Read(typeof(MySqlLogin), "probe.sh");
    private static readonly string s_replication = Client + EmbeddedScript.Read(typeof(MySqlLogin), "replication.sh");

    /// <summary>Of the official images and Bitnami's. Its replicas have the password of their primary.</summary>
    private static readonly ServerCredentials.Convention[] s_conventions =
    [
        new(["MARIADB_ROOT_USER"], ["MARIADB_ROOT_PASSWORD"]),
        new(["MYSQL_ROOT_USER"], ["MYSQL_ROOT_PASSWORD"]),
        new(["MARIADB_MASTER_ROOT_USER"], ["MARIADB_MASTER_ROOT_PASSWORD"]),
        new(["MYSQL_MASTER_ROOT_USER"], ["MYSQL_MASTER_ROOT_PASSWORD"]),
    ];

    private static readonly string[] s_directories =
    [
        "innodb_data_home_dir",
        "innodb_log_group_home_dir",
        "innodb_undo_directory",
        "aria_log_dir_path",
    ];

    /// <summary>Null if the account may not read it.</summary>
    public ReplicationState? Replication { get; private init; }

    public int Depth => Topology?.Depth ?? 0;

    public BinaryLogs? BinaryLogs =>
        BinaryLogs.Find(
            Server,
            Relative("log_bin_basename").FirstOrDefault(),
            Relative("log_bin_index").FirstOrDefault()
        );

    /// <summary>Null unless the snapshot has them, for its replicas.</summary>
    public BinaryLogs? KeptLogs => Topology is { NeedsLogs: true } ? BinaryLogs : null;

    private Topology? Topology { get; init; }

    private IReadOnlyList<DatabaseTrait> Traits { get; init; } = [];

    /// <summary>As the server sees it.</summary>
    public string TemporaryDirectory => Setting("tmpdir").Split(':')[0];

    /// <summary>What begins the names of its binary logs and relay logs.</summary>
    public IEnumerable<string> Logs =>
        Relative("log_bin_basename", "relay_log_basename").Select(path => Path.GetFileName(path));

    public IEnumerable<string> LogIndexes =>
        Relative("log_bin_index", "relay_log_index").Select(path => Path.GetFileName(path));

    public string Version => Setting("version").Split('-')[0];

    public IReadOnlyDictionary<string, string> DataSettings => MySqlSettings.Of(Settings);

    // The backup puts all files into one directory, on which a server with such settings would not start.
    private bool HasFilesElsewhere =>
        Settings.Contains("elsewhere")
        || Relative(s_directories).Any(path => path != ".")
        || Setting("innodb_data_file_path").Contains('/');

    public bool IsMariaDb => Engine == MySqlEngine.MariaDb;

    public DatabaseEngine Engine => MySqlEngine.Of(Setting("version"));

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
            s_conventions,
            ["root", "mysql"],
            cancellationToken
        );

        // MySQL's X Protocol has a socket too.
        var sockets = (await process.ListOpenFilesAsync(cancellationToken)).Sockets;
        var socket =
            sockets.MinBy(path => path.Contains("mysqlx", StringComparison.Ordinal))
            ?? throw NoLogin("the server has no socket");
        string? refusal = null;
        foreach (var account in accounts)
        {
            var variables = process.Variables(
                environment,
                ("client", ((MySqlEngine)server.Engine).ClientProgram),
                ("socket", socket),
                ("user", account.User),
                ("MYSQL_PWD", account.Password)
            );
            var result = await process.RunAsync(s_probe, variables, cancellationToken);
            if (result.Succeeded)
            {
                var login = new MySqlLogin(server, variables, ByName(result.Output)).Checked();
                return login with
                {
                    Replication = await login.ReadReplicationAsync(cancellationToken),
                    Traits = new FoundTraits(result.Output).All,
                };
            }

            refusal ??= result.LastLine;
        }

        throw NoLogin(refusal!);
    }

    public async Task<ReplicationState?> ReadReplicationAsync(CancellationToken cancellationToken)
    {
        var result = await Server.Process.RunAsync(s_replication, Variables, cancellationToken);
        return result.Succeeded ? new(Server.Data.Volume.Name, ByName(result.Output)) : null;
    }

    public IServerLogin Among(IReadOnlyList<IServerLogin> group)
    {
        var states = group
            .OfType<MySqlLogin>()
            .Where(login => login.Engine == Engine)
            .Select(login => login.Replication);
        return Replication is null
            ? this
            : this with
            {
                Topology = new(Replication, [.. states.OfType<ReplicationState>()]),
            };
    }

    public DatabaseMember? MemberAmong(IReadOnlyList<IServerLogin> group)
    {
        var member = Topology?.ToMember([
            .. KeptLogs?.Facts(Server.Data) ?? [],
            .. RelayFacts(),
            (MemberFacts.Engine, Engine.Name),
        ]);
        return member is null || Traits.Count == 0 ? member : member with { Traits = Traits };
    }

    public async Task<IServerCopy?> StartAsync(SessionHost node, CancellationToken cancellationToken) =>
        await MySqlCopy.StartAsync(this, node, cancellationToken);

    public async Task<SpaceWarning?> CheckSpaceAsync(
        NodeProgram node,
        string folder,
        CancellationToken cancellationToken
    ) => (await MySqlSpace.MeasureAsync(this, node, folder, cancellationToken)).Warning;

    /// <summary>Without the variables, which hold the password.</summary>
    public override string ToString() => Method;

    private static ILookup<string, string> ByName(string output) =>
        output.Split('\n').Select(line => line.Split('\t', 2)).ToLookup(row => row[0], row => row[^1]);

    private IEnumerable<(string, string?)> RelayFacts()
    {
        if (Replication is { Channels: [{ UsesGtids: false }] })
        {
            yield return (MemberFacts.RelayLogs, Relative("relay_log_basename").FirstOrDefault());
            yield return (MemberFacts.RelayIndex, Relative("relay_log_index").FirstOrDefault());
        }
    }

    private string Setting(string name) => Settings[name].FirstOrDefault("");

    private IEnumerable<string> Relative(params IEnumerable<string> names) =>
        from path in names.Select(Setting)
        where path.Length > 0
        select Path.GetRelativePath(Setting("datadir"), Path.Combine(Setting("datadir"), path)).TrimEnd('/');

    private static SourceUnavailableException NoLogin(string why) =>
        new(
            $"Dr cannot log in as root\n{why}",
            "give its container the root password in MARIADB_ROOT_PASSWORD or MYSQL_ROOT_PASSWORD, or list the volume under volumes.pause in dr.yaml"
        );

    private MySqlLogin Checked() =>
        FindObstacle() is { } obstacle
            ? throw new SourceUnavailableException(
                obstacle,
                "change that, or list the volume under volumes.pause in dr.yaml"
            )
            : this;

    private string? FindObstacle()
    {
        if (HasFilesElsewhere)
        {
            return "it has logs, tables or tablespaces in a directory of their own";
        }

        if (IsMariaDb)
        {
            return Settings.Contains("backup") ? null : "its image has no mariadb-backup";
        }

        if (Setting("clone") != "1")
        {
            return $"MySQL {Version} has no clone plugin, which came with 8.0.17";
        }

        return Settings.Contains("engine")
            ? "it has tables of another engine than InnoDB, which a clone leaves empty"
            : null;
    }
}
