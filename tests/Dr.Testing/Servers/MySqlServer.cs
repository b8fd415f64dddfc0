namespace Dr.Testing.Servers;

/// <summary>MySQL 9, or an older version on request. Ready in about two seconds.</summary>
public sealed class MySqlServer : SqlServer
{
    private MySqlServer(
        MySqlVersion version,
        ContainerRunner container,
        SqlPlace place,
        params IReadOnlyList<IDisposable> owned
    )
        : base(container, place, owned) => Version = version;

    public MySqlVersion Version { get; }

    // why: querying the other table fails while a session writes characters outside utf8mb3
    public override string Sessions => Version == MySqlVersion.V57 ? base.Sessions : "performance_schema.processlist";

    private protected override string Client => "mysql";

    public static Task<MySqlServer> StartAsync(
        SqlServerOptions? options = null,
        CancellationToken cancellationToken = default
    ) => StartAsync(MySqlVersion.V9, options, cancellationToken);

    public static async Task<MySqlServer> StartAsync(
        MySqlVersion version,
        SqlServerOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        Tier.RequireSlow($"MySQL {version}");
        var folder = TestFolder.Create("mysql");
        var subnet = LoopbackSubnet.Claim();
        options ??= new SqlServerOptions();
        var place = SqlPlace.Of(subnet, 1, folder, options);
        // why loose: 5.7 does not have this option
        string[] own =
        [
            "--loose-mysqlx=OFF",
            "--secure-file-priv=NULL",
            version == MySqlVersion.V57 ? "--innodb-log-file-size=8M" : "--innodb-redo-log-capacity=16M",
            .. BinaryLog(options),
        ];
        var container = await SqlFlags.ContainerAsync(version.Image, place, options, own);
        var server = new MySqlServer(version, container, place, folder, subnet);
        try
        {
            await server.StartAgainAsync(cancellationToken);
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    private static string[] BinaryLog(SqlServerOptions options) =>
        options.BinaryLog ? ["--gtid-mode=ON", "--enforce-gtid-consistency=ON"] : [];
}
