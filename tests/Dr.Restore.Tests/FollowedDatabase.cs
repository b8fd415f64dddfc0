using Dr.Testing.CommandLine;
using Dr.Testing.Servers;

namespace Dr.Restore.Tests;

/// <summary>A server with a row-based binary log, a point of its schema <c>cattle</c>, and a running follower.</summary>
internal sealed class FollowedDatabase(SqlServer server, FollowFixture follower) : IAsyncDisposable
{
    public const string MariaDb = "MariaDB 10.11";
    public const string NewerMariaDb = "MariaDB 11.8";
    public const string OlderMySql = "MySQL 5.7";
    public const string MySql = "MySQL 8.4";

    public SqlServer Server => server;

    public FollowFixture Follower => follower;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public static async Task<SqlServer> StartServerAsync(string product, Dictionary<string, string>? settings = null)
    {
        var variables = new Dictionary<string, string>(settings ?? []) { ["binlog_format"] = "ROW" };
        if (product == MySql)
        {
            variables["gtid_mode"] = variables["enforce_gtid_consistency"] = "ON";
        }

        var options = new SqlServerOptions { Variables = variables };
        return product switch
        {
            MariaDb => await MariaDbServer.StartAsync(options, Cancellation),
            NewerMariaDb => await MariaDbServer.StartNewerAsync(options, Cancellation),
            _ => await MySqlServer.StartAsync(
                product == MySql ? MySqlVersion.V84 : MySqlVersion.V57,
                options,
                Cancellation
            ),
        };
    }

    /// <summary>An installation that protects the schema <c>cattle</c> of a server.</summary>
    public static FollowFixture FollowerOf(SqlServer server, SqlAccount account)
    {
        var program = server is MySqlServer { Version: var version }
            ? TestCache.Require($"mysql/{version}/bin/mysqlbinlog", "eng/mysql.sh")
            : StockTools.MariaDb("mariadb-binlog");
        return new FollowFixture(
            $"mysql: {{{Login(server, account)}, schemas: [cattle]}}",
            $"proof: {{binaries: {{mysql: {Path.GetDirectoryName(program)}}}}}"
        );
    }

    public static async Task<FollowedDatabase> StartAsync(string product)
    {
        var server = await StartServerAsync(product);
        var follower = FollowerOf(server, server.Root);
        await server.ExecuteAsync(
            "CREATE DATABASE cattle; CREATE TABLE cattle.host (id INT PRIMARY KEY); INSERT INTO cattle.host VALUES (1)",
            cancellationToken: Cancellation
        );
        await follower.BackUpAsync();
        follower.Follow();
        return new FollowedDatabase(server, follower);
    }

    public Task ExecuteAsync(string sql) => server.ExecuteAsync(sql, "cattle", Cancellation);

    public Task<string?> ScalarAsync(string sql) => server.ScalarAsync(sql, "cattle", Cancellation);

    /// <summary>Restores all stored changes.</summary>
    /// <param name="options">Keys of the inventory's <c>mysql</c> section.</param>
    public Task<ProgramRun> RestoreAsync(string options, SqlServer? target = null, SqlAccount? account = null)
    {
        target ??= server;
        follower.Lab.Write(
            "hosts.yaml",
            $"cluster: production\nmysql: {{{Login(target, account ?? target.Root)}, {options}}}\n"
        );
        return follower.Lab.RunAsync(
            RestoreProgram.RunAsync,
            "run",
            "latest",
            "--inventory",
            "hosts.yaml",
            "--at",
            "now",
            "--yes"
        );
    }

    public async ValueTask DisposeAsync()
    {
        await follower.DisposeAsync();
        await server.DisposeAsync();
    }

    public static string Login(SqlServer server, SqlAccount account) =>
        $"host: {server.Address}, user: {account.User}, passwordFile: {account.PasswordFile}";
}
