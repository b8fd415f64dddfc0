using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests;

/// <summary>
/// A server and its replica, for all tests of a class. Tests delay the replica, so each starts by letting it catch up. The statements use
/// the older syntax, which MariaDB and MySQL 5.7 share.
/// </summary>
public abstract class ReplicaPair : IAsyncLifetime
{
    public const string Schema = "replicated";

    public SqlServer Source { get; private set; } = null!;

    public SqlServer Replica { get; private set; } = null!;

    /// <summary>SLAVE or REPLICA.</summary>
    public virtual string Word => "SLAVE";

    public virtual string SourceLog => "SHOW MASTER STATUS";

    public virtual string SourceGtid => "gtid_executed";

    private protected virtual string AppliedGtid => SourceGtid;

    /// <summary>The option that makes a replica use the source's GTIDs.</summary>
    private protected virtual string ByGtid => "MASTER_AUTO_POSITION = 1";

    private protected static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        // why: without the source's transactions in its binary log, the replica's own position is meaningless
        var variables = new Dictionary<string, string> { ["server-id"] = "2", ["log-slave-updates"] = "OFF" };
        Source = await StartAsync(new SqlServerOptions());
        Replica = await StartAsync(new SqlServerOptions { Variables = variables });
        var account = await Source.CreateUserAsync("replicator", ["REPLICATION SLAVE ON *.*"], Cancellation);
        await Source.ExecuteAsync($"CREATE DATABASE {Schema}", null, Cancellation);
        await Source.ExecuteAsync(
            "CREATE TABLE t (id INT PRIMARY KEY, v INT); INSERT INTO t VALUES (1, 1), (2, 2)",
            Schema,
            Cancellation
        );
        await Replica.ExecuteAsync(Follow(Source.Address, account), null, Cancellation);
    }

    public async ValueTask DisposeAsync()
    {
        await Replica.DisposeAsync();
        await Source.DisposeAsync();
    }

    /// <summary>Stops the replica from applying further changes of its source.</summary>
    public async Task HoldUpAsync()
    {
        await StartWithAsync(delay: 3600);
        // why: CHANGE MASTER resets MariaDB's offset in the source's log, until the replica has connected again
        var end = long.Parse((await Source.RowsAsync(SourceLog, null, Cancellation))[0][1]!);
        await Waiting.UntilAsync(
            "the replica knows its position",
            Waiting.WaitTimeout,
            async _ => await StatusAsync("Exec_Master_Log_Pos") == end,
            Cancellation
        );
    }

    /// <summary>A number of the replica's status, by its column name in MariaDB; 0 for NULL.</summary>
    public async Task<long> StatusAsync(string column)
    {
        await using var connection = await Replica.OpenAsync(cancellationToken: Cancellation);
        await using var command = connection.CreateCommand();
        command.CommandText = $"SHOW {Word} STATUS";
        await using var reader = await command.ExecuteReaderAsync(Cancellation);
        await reader.ReadAsync(Cancellation);
        var value = reader[Word == "SLAVE" ? column : column.Replace("Master", "Source", StringComparison.Ordinal)];
        return value is DBNull ? 0 : Convert.ToInt64(value, System.Globalization.CultureInfo.InvariantCulture);
    }

    /// <summary>Returns when the replica has applied everything.</summary>
    public async Task CatchUpAsync()
    {
        await StartWithAsync(delay: 0);
        await Waiting.UntilAsync(
            "the replica has caught up",
            Waiting.WaitTimeout,
            async token =>
                await Replica.ScalarAsync($"SELECT @@GLOBAL.{AppliedGtid}", null, token)
                == await Source.ScalarAsync($"SELECT @@GLOBAL.{SourceGtid}", null, token),
            Cancellation
        );
    }

    private protected abstract Task<SqlServer> StartAsync(SqlServerOptions options);

    /// <summary>The statement that makes a replica of a server.</summary>
    private protected virtual string Follow(string address, SqlAccount account) =>
        $"CHANGE MASTER TO MASTER_HOST = '{address}', MASTER_PORT = {SqlServer.Port}, MASTER_USER = '{account.User}', "
        + $"MASTER_PASSWORD = '{account.Password}', {ByGtid}";

    /// <summary>The statement that delays a replica by the given number of seconds.</summary>
    private protected virtual string Late(int seconds) => $"CHANGE MASTER TO MASTER_DELAY = {seconds}";

    private Task StartWithAsync(int delay) =>
        Replica.ExecuteAsync($"STOP {Word}; {Late(delay)}; START {Word}", null, Cancellation);
}

public sealed class MariaDbReplicaPair : ReplicaPair
{
    public override string SourceGtid => "gtid_binlog_pos";

    private protected override string AppliedGtid => "gtid_slave_pos";

    private protected override string ByGtid => "MASTER_USE_GTID = slave_pos";

    private protected override async Task<SqlServer> StartAsync(SqlServerOptions options) =>
        await MariaDbServer.StartAsync(options, Cancellation);
}

public sealed class OldMySqlReplicaPair : ReplicaPair
{
    private protected override async Task<SqlServer> StartAsync(SqlServerOptions options) =>
        await MySqlServer.StartAsync(MySqlVersion.V57, options, Cancellation);
}

public sealed class MySqlReplicaPair : ReplicaPair
{
    public override string Word => "REPLICA";

    public override string SourceLog => "SHOW BINARY LOG STATUS";

    private protected override async Task<SqlServer> StartAsync(SqlServerOptions options) =>
        await MySqlServer.StartAsync(options, Cancellation);

    private protected override string Follow(string address, SqlAccount account) =>
        $"CHANGE REPLICATION SOURCE TO SOURCE_HOST = '{address}', SOURCE_PORT = {SqlServer.Port}, SOURCE_USER = '{account.User}', "
        + $"SOURCE_PASSWORD = '{account.Password}', SOURCE_AUTO_POSITION = 1, GET_SOURCE_PUBLIC_KEY = 1";

    private protected override string Late(int seconds) => $"CHANGE REPLICATION SOURCE TO SOURCE_DELAY = {seconds}";
}
