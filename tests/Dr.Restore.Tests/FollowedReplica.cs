using Dr.Segments;
using Dr.Testing.CommandLine;
using Dr.Testing.Servers;

namespace Dr.Restore.Tests;

/// <summary>A followed replica of one or two primaries. The first has the table <c>cattle.host</c>, and is reached through a proxy.</summary>
internal sealed class FollowedReplica(string product) : IAsyncDisposable
{
    private readonly List<IAsyncDisposable> _owned = [];

    public SqlServer Primary { get; private set; } = null!;

    public SqlServer Replica { get; private set; } = null!;

    public FaultProxy Network { get; private set; } = null!;

    public FollowFixture Follower { get; private set; } = null!;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>Replication runs and has caught up. Dr has no point yet.</summary>
    /// <param name="grants">Those of Dr's account on the replica; root if there are none.</param>
    public static async Task<FollowedReplica> StartAsync(string product, params string[] grants)
    {
        var site = new FollowedReplica(product);
        try
        {
            await site.BeginAsync(grants);
            return site;
        }
        catch
        {
            await site.DisposeAsync();
            throw;
        }
    }

    /// <summary>A time that is more than the resolution of a binary log after all earlier writes, and before all later ones.</summary>
    public static async Task<DateTimeOffset> LaterMomentAsync(FollowFixture follower)
    {
        var moment = TimeProvider.System.GetUtcNow().AddSeconds(1.5);
        await follower.UntilAsync("the moment has passed", () => follower.Newest?.ReadUntil > moment.AddSeconds(1.5));
        return moment;
    }

    /// <summary>Restores the schema <c>cattle</c> as <c>copy</c>.</summary>
    /// <param name="moment">Null for the point itself.</param>
    public static Task<ProgramRun> RestoreAsync(FollowFixture follower, SqlServer target, int exitCode, string? moment)
    {
        follower.Lab.Write(
            "hosts.yaml",
            $"cluster: production\nmysql: {{{FollowedDatabase.Login(target, target.Root)}, schemas: {{cattle: copy}}}}\n"
        );
        string[] at = moment is null ? [] : ["--at", moment];
        return follower.RestoreAsync(
            exitCode,
            ["run", "latest", "--inventory", "hosts.yaml", "--yes", "--json", .. at]
        );
    }

    /// <summary>Restores onto a server of its own.</summary>
    /// <returns>The number of restored hosts, and the moment in the report.</returns>
    public async Task<(int Hosts, DateTimeOffset Moment)> RestoreAsync(int exitCode, string? moment)
    {
        await using var target = await FollowedDatabase.StartServerAsync(product);
        var run = await RestoreAsync(Follower, target, exitCode, moment);
        return (
            int.Parse((await target.ScalarAsync("SELECT COUNT(*) FROM copy.host", null, Cancellation))!),
            run.Json["rows"]![0]!["moment"]!.GetValue<DateTimeOffset>()
        );
    }

    public Task<(int Hosts, DateTimeOffset Moment)> RestoreAsync(int exitCode, DateTimeOffset moment) =>
        RestoreAsync(exitCode, RestoreMoment.Text(moment));

    public Task RefusedAsync(DateTimeOffset moment) => RestoreAsync(Follower, Primary, 10, RestoreMoment.Text(moment));

    public async Task FollowAsync()
    {
        await Follower.BackUpAsync();
        Follower.Follow();
        await Follower.CaughtUpAsync();
    }

    public Task AddHostAsync(int id) => Primary.ExecuteAsync($"INSERT INTO host VALUES ({id})", "cattle", Cancellation);

    /// <param name="sql">In the words of MariaDB.</param>
    public Task ControlAsync(string sql) =>
        Replica.ExecuteAsync(
            product == FollowedDatabase.MySql
                ? sql.Replace("CHANGE MASTER", "CHANGE REPLICATION SOURCE")
                    .Replace("MASTER_USE_GTID = slave_pos", "SOURCE_AUTO_POSITION = 1, GET_SOURCE_PUBLIC_KEY = 1")
                    .Replace("MASTER_", "SOURCE_")
                    .Replace("SLAVE", "REPLICA")
                : sql.Replace(
                    "MASTER_USE_GTID = slave_pos",
                    product == FollowedDatabase.OlderMySql ? "MASTER_AUTO_POSITION = 1" : "MASTER_USE_GTID = slave_pos"
                ),
            null,
            Cancellation
        );

    public Task ConnectAsync() =>
        ControlAsync(
            $"CHANGE MASTER TO {Connection("127.0.0.1", Network.Port)}, MASTER_USE_GTID = slave_pos; START SLAVE"
        );

    /// <summary>Adds a channel from a server whose table is <c>cattle.label</c>.</summary>
    public async Task<SqlServer> AddPrimaryAsync()
    {
        var other = await StartServerAsync(3);
        const string Table = "CREATE DATABASE IF NOT EXISTS cattle; CREATE TABLE cattle.label (id INT PRIMARY KEY)";
        await other.ExecuteAsync(Table, null, Cancellation);
        var connection = Connection(other.Address, SqlServer.Port);
        await ControlAsync(
            Replica is MariaDbServer
                ? $"CHANGE MASTER 'other' TO {connection}, MASTER_USE_GTID = slave_pos; START SLAVE 'other'"
                : $"CHANGE MASTER TO {connection}, MASTER_USE_GTID = slave_pos FOR CHANNEL 'other'; START SLAVE FOR CHANNEL 'other'"
        );
        await AwaitTableAsync("label");
        return other;
    }

    public Task AwaitHostsAsync(int count) => AwaitAsync("SELECT COUNT(*) FROM cattle.host", $"{count}");

    public async ValueTask DisposeAsync()
    {
        foreach (var owned in Enumerable.Reverse(_owned))
        {
            await owned.DisposeAsync();
        }
    }

    private static string Connection(string host, int port) =>
        $"MASTER_HOST = '{host}', MASTER_PORT = {port}, MASTER_USER = '{SqlServer.RootUser}', "
        + $"MASTER_PASSWORD = '{SqlServer.RootPassword}', MASTER_HEARTBEAT_PERIOD = 0.7";

    private async Task BeginAsync(string[] grants)
    {
        (Primary, Replica) = (await StartServerAsync(1), await StartServerAsync(2));
        _owned.Add(Network = FaultProxy.Before(Primary.Address, SqlServer.Port));
        var account = grants.Length == 0 ? Replica.Root : await Primary.CreateUserAsync("dr", grants, Cancellation);
        await Primary.ExecuteAsync(
            "CREATE DATABASE cattle; CREATE TABLE cattle.host (id INT PRIMARY KEY)",
            null,
            Cancellation
        );
        await AddHostAsync(1);
        await ConnectAsync();
        await AwaitTableAsync("host");
        await AwaitHostsAsync(1);
        _owned.Add(Follower = FollowedDatabase.FollowerOf(Replica, account));
    }

    private async Task<SqlServer> StartServerAsync(int id)
    {
        var variables = new Dictionary<string, string> { ["server-id"] = $"{id}", ["log-slave-updates"] = "ON" };
        if (product == FollowedDatabase.MariaDb)
        {
            variables["gtid-domain-id"] = $"{id}";
        }

        var server = await FollowedDatabase.StartServerAsync(product, variables);
        _owned.Add(server);
        return server;
    }

    private Task AwaitTableAsync(string name) =>
        AwaitAsync(
            $"SELECT COUNT(*) FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'cattle' AND TABLE_NAME = '{name}'",
            "1"
        );

    private Task AwaitAsync(string query, string value) =>
        Waiting.UntilAsync(
            $"{query} gives {value} on the replica",
            Waiting.WaitTimeout,
            async token => await Replica.ScalarAsync(query, null, token) == value,
            Cancellation
        );
}
