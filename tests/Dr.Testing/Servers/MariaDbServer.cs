namespace Dr.Testing.Servers;

/// <summary>MariaDB 10.11, or 11.8 on request. Ready in about a second.</summary>
public sealed class MariaDbServer : SqlServer
{
    internal const string Image = "dr-test/mariadb:10.11";
    internal const string NewerImage = "dr-test/mariadb:11.8";

    private MariaDbServer(ContainerRunner container, SqlPlace place, params IReadOnlyList<IDisposable> owned)
        : base(container, place, owned) { }

    private protected override string Client => "mariadb";

    public static Task<MariaDbServer> StartAsync(
        SqlServerOptions? options = null,
        CancellationToken cancellationToken = default
    ) => StartImageAsync(Image, options, cancellationToken);

    /// <summary>MariaDB 11.8 with its own defaults. It does not support Galera.</summary>
    public static Task<MariaDbServer> StartNewerAsync(
        SqlServerOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        Tier.RequireSlow("MariaDB 11.8");
        return StartImageAsync(NewerImage, options, cancellationToken);
    }

    private static async Task<MariaDbServer> StartImageAsync(
        string image,
        SqlServerOptions? options,
        CancellationToken cancellationToken
    )
    {
        var folder = TestFolder.Create("mariadb");
        var subnet = LoopbackSubnet.Claim();
        options ??= new SqlServerOptions();
        var server = await CreateAsync(subnet, 1, folder, options, [], [folder, subnet], image);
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

    /// <summary>Creates a server without starting it.</summary>
    internal static async Task<MariaDbServer> CreateAsync(
        LoopbackSubnet subnet,
        int number,
        TestFolder folder,
        SqlServerOptions options,
        IEnumerable<string> flags,
        IReadOnlyList<IDisposable> owned,
        string image = Image
    )
    {
        var place = SqlPlace.Of(subnet, number, folder, options);
        // why: the log size matches the prepared data directory, or each first start would recreate the log. Syncs are also disabled for
        // files outside InnoDB (definitions and their log)
        string[] own = ["--innodb-log-file-size=24M", "--debug-no-sync", .. BinaryLog(options), .. flags];
        return new MariaDbServer(await SqlFlags.ContainerAsync(image, place, options, own), place, owned);
    }

    private static string[] BinaryLog(SqlServerOptions options) =>
        options.BinaryLog ? ["--gtid-strict-mode=1", "--log-slave-updates"] : [];
}
