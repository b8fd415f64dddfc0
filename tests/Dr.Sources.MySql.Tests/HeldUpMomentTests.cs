using Dr.Errors;
using Dr.Sources.MySql.Capture;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Schemas;
using Dr.Testing;
using Dr.Testing.Servers;
using MySqlConnector;

namespace Dr.Sources.MySql.Tests;

/// <summary>Dr waits for, avoids or reports a session that blocks the snapshot, and the server keeps running.</summary>
[Collection(nameof(DumpCollection))]
public sealed class HeldUpMomentTests(SharedMariaDb mariaDb, SharedMySql mySql) : IDisposable
{
    private readonly DumpFixture _fixture = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact, Slow]
    public async Task A_long_running_statement_prevents_the_global_lock_and_its_text_is_not_printed()
    {
        var server = await mySql.GetAsync();
        var schema = await server.CreateSchemaAsync("", Cancellation);
        await server.ExecuteAsync(OneMoment.Accounts, schema, Cancellation);
        string[] rights = ["SELECT, SHOW VIEW, TRIGGER, EVENT, RELOAD, PROCESS ON *.*"];
        var account = await server.CreateUserAsync($"patient_{schema}", rights, Cancellation);
        await using var slow = await server.OpenAsync(schema, cancellationToken: Cancellation);
        var running = new MySqlCommand("SELECT SLEEP(600), 'private'", slow).ExecuteScalarAsync(Cancellation);
        await DumpFixture.AwaitSessionAsync(server, $"id = {slow.ServerThread} AND time >= 2");

        var options = new MySqlCaptureOptions { Schemas = [schema], LongestQuery = TimeSpan.FromSeconds(1) };
        var failure = await Assert.ThrowsAsync<SourceUnavailableException>(() =>
            _fixture.DumpAsync(server, options, account)
        );

        Assert.Contains($"KILL {slow.ServerThread}", failure.Hint, StringComparison.Ordinal);
        Assert.DoesNotContain("private", failure.ToString(), StringComparison.Ordinal);
        await server.ExecuteAsync($"KILL {slow.ServerThread}", null, Cancellation);
        await Assert.ThrowsAnyAsync<Exception>(() => running);
    }

    [Fact, Slow]
    public async Task On_MySQL_a_long_SELECT_blocks_neither_the_lock_nor_other_clients_and_a_long_write_is_awaited()
    {
        // why: on the shared server another test may take the global lock, which would wait for these statements
        await using var server = await MySqlServer.StartAsync(cancellationToken: Cancellation);
        var schema = await server.CreateSchemaAsync("", Cancellation);
        await server.ExecuteAsync(OneMoment.Accounts, schema, Cancellation);

        await using (var reader = await server.OpenAsync(schema, cancellationToken: Cancellation))
        {
            var reading = await BeginAsync(server, reader, "SELECT SLEEP(600) FROM a");
            var dump = await DumpAsync(server, schema);

            Assert.Equal("table-locks", dump.Facts.LockStrategy);
            Assert.Equal("2", await server.ScalarAsync("SELECT COUNT(*) FROM a", schema, Cancellation));
            await server.ExecuteAsync($"KILL {reader.ServerThread}", null, Cancellation);
            await Assert.ThrowsAnyAsync<Exception>(() => reading);
        }

        await using var writer = await server.OpenAsync(schema, cancellationToken: Cancellation);
        var writing = await BeginAsync(server, writer, "UPDATE a SET v = SLEEP(600)");
        _fixture.Clock = new Recovery.HastyClock();
        var options = new MySqlCaptureOptions
        {
            Schemas = [schema],
            LockTimeout = TimeSpan.FromSeconds(1),
            LongestQuery = TimeSpan.FromSeconds(1),
        };
        var late = await Assert.ThrowsAsync<SourceUnavailableException>(() => _fixture.DumpAsync(server, options));

        Assert.Contains($"KILL {writer.ServerThread}", late.Hint, StringComparison.Ordinal);
        await server.ExecuteAsync($"KILL {writer.ServerThread}", null, Cancellation);
        await Assert.ThrowsAnyAsync<Exception>(() => writing);
    }

    [Theory]
    [InlineData("SELECT SLEEP(600) FROM a")]
    [InlineData("UPDATE a SET v = SLEEP(600)")]
    public async Task On_MariaDB_a_long_statement_blocks_neither_the_lock_nor_other_clients(string statement)
    {
        var server = await mariaDb.GetAsync();
        var schema = await server.CreateSchemaAsync("", Cancellation);
        await server.ExecuteAsync(OneMoment.Accounts, schema, Cancellation);
        await using var slow = await server.OpenAsync(schema, cancellationToken: Cancellation);
        var running = await BeginAsync(server, slow, statement);

        var dump = await DumpAsync(server, schema);

        Assert.Equal(("backup-stage", 4L), (dump.Facts.LockStrategy, dump.Facts.Rows));
        await server.ExecuteAsync("INSERT INTO b VALUES (3, 0)", schema, Cancellation);
        Assert.Equal("2", await server.ScalarAsync("SELECT COUNT(*) FROM a", schema, Cancellation));
        await server.ExecuteAsync($"KILL {slow.ServerThread}", null, Cancellation);
        await Assert.ThrowsAnyAsync<Exception>(() => running);
    }

    // Amazon RDS grants the privilege for the global lock, but refuses the lock.
    [Theory]
    [InlineData(false, "", "one-connection", 1)]
    [InlineData(true, "", "one-connection", 1, Traits = [Tier.Name, Tier.Slow])]
    [InlineData(false, ", LOCK TABLES", "table-locks", 2)]
    [InlineData(true, ", LOCK TABLES", "table-locks", 2, Traits = [Tier.Name, Tier.Slow])]
    public async Task If_the_server_refuses_a_granted_lock_the_next_strategy_is_used_and_this_is_reported(
        bool isMySql,
        string right,
        string strategy,
        int connections
    )
    {
        var server = await ServerAsync(isMySql);
        var schema = await server.CreateSchemaAsync("", Cancellation);
        await server.ExecuteAsync(OneMoment.Accounts, schema, Cancellation);
        string[] rights = [$"SELECT, SHOW VIEW, TRIGGER, EVENT{right} ON *.*"];
        var account = await server.CreateUserAsync($"refused_{schema}", rights, Cancellation);
        var dialer = new MySqlDialer(DumpFixture.Connection(server, account), _ => null);
        var control = await dialer.OpenAsync(Cancellation);
        var model = await new SchemaReader(control).ReadAsync(schema, Cancellation);
        var survey = await ServerSurvey.ReadAsync(control, Cancellation);
        var granted = survey with { Grants = Grants.Parse(["GRANT RELOAD, PROCESS, LOCK TABLES ON *.* TO `dr`@`%`"]) };
        var options = new MySqlCaptureOptions { Schemas = [schema] };

        var taker = new SnapshotTaker(dialer, options, granted, TimeProvider.System);
        await using var snapshot = await taker.TakeAsync(control, [model], Cancellation);

        Assert.Equal((strategy, connections), (snapshot.Strategy.Name, snapshot.Connections));
        var reported = snapshot.Findings.Select(finding => finding.Code).ToList();
        Assert.Contains("mysql.lock-refused", reported);
        Assert.Equal(connections == 1, reported.Contains("mysql.no-global-lock"));
    }

    [Fact]
    public async Task A_failed_snapshot_releases_its_table_locks()
    {
        var server = await mariaDb.GetAsync();
        var schema = await server.CreateSchemaAsync("", Cancellation);
        await server.ExecuteAsync(OneMoment.Accounts, schema, Cancellation);
        await using var control = await DumpFixture.OpenAsync(server);
        await using var reader = await DumpFixture.OpenAsync(server);
        await using var keeper = await DumpFixture.OpenAsync(server);
        await using var opener = await DumpFixture.OpenAsync(server);
        var survey = await ServerSurvey.ReadAsync(control, Cancellation);
        var options = new MySqlCaptureOptions { Schemas = [schema] };
        // why: the keeper fails to lock the missing table only after all other sessions have started
        var still = new SnapshotParticipants(
            control,
            [reader],
            keeper,
            [$"{schema}.gone"],
            opener,
            [$"{schema}.a", $"{schema}.b"]
        );
        var strategy = LockStrategy.For(survey, options.Schemas, [])[0];
        var taker = new SnapshotSynchronizer(still, strategy, options, survey, TimeProvider.System);

        await Assert.ThrowsAsync<DatabaseException>(() => taker.TakeAsync(Cancellation));

        await server.ExecuteAsync("SET SESSION lock_wait_timeout = 1; TRUNCATE TABLE b", schema, Cancellation);
    }

    [Theory]
    [InlineData(false, "BACKUP STAGE START", "BACKUP STAGE END")]
    [InlineData(true, "LOCK TABLES a WRITE", "UNLOCK TABLES", Traits = [Tier.Name, Tier.Slow])]
    public async Task A_blocked_global_lock_times_out_and_the_server_keeps_serving(
        bool isMySql,
        string holds,
        string releases
    )
    {
        var server = await ServerAsync(isMySql);
        var schema = await server.CreateSchemaAsync("", Cancellation);
        await server.ExecuteAsync(OneMoment.Accounts, schema, Cancellation);
        await using var holder = await server.OpenAsync(schema, cancellationToken: Cancellation);
        await new MySqlCommand(holds, holder).ExecuteNonQueryAsync(Cancellation);
        _fixture.Clock = new Recovery.HastyClock();

        var options = new MySqlCaptureOptions { Schemas = [schema], LockTimeout = TimeSpan.FromSeconds(1) };
        var failure = await Assert.ThrowsAnyAsync<DrException>(() => _fixture.DumpAsync(server, options));

        Assert.Contains("1205", failure.Message, StringComparison.Ordinal);
        await new MySqlCommand(releases, holder).ExecuteNonQueryAsync(Cancellation);
        await server.ExecuteAsync("INSERT INTO b VALUES (3, 0)", schema, Cancellation);
    }

    // A lock request for a table that is already locked queues behind the waiting writers.
    [Theory]
    [InlineData(false)]
    [InlineData(true, Traits = [Tier.Name, Tier.Slow])]
    public async Task A_non_transactional_table_is_captured_despite_continuous_writes(bool isMySql)
    {
        var server = await ServerAsync(isMySql);
        var schema = await server.CreateSchemaAsync("", Cancellation);
        await server.ExecuteAsync(OneMoment.Accounts, schema, Cancellation);
        const string busy = "CREATE TABLE busy (id INT PRIMARY KEY) ENGINE=MyISAM; INSERT INTO busy VALUES (1)";
        await server.ExecuteAsync(busy, schema, Cancellation);
        string[] rights = ["SELECT, SHOW VIEW, TRIGGER, EVENT, LOCK TABLES ON *.*"];
        var account = await server.CreateUserAsync($"busy_{schema}", rights, Cancellation);
        using var enough = new UntilDisposed(Cancellation);
        var writing = WriteAsync(server, schema, enough.Token);

        var dump = await DumpAsync(server, schema, account);

        await enough.CancelAsync();
        await writing;
        Assert.Equal("table-locks", dump.Facts.LockStrategy);
        Assert.Equal(5, dump.Facts.Rows);
    }

    public void Dispose() => _fixture.Dispose();

    /// <summary>Starts a statement that sleeps on a table, and waits until it has run for a second.</summary>
    /// <returns>A task that completes when the statement ends.</returns>
    private static async Task<Task> BeginAsync(SqlServer server, MySqlConnection connection, string statement)
    {
        var running = new MySqlCommand(statement, connection).ExecuteNonQueryAsync(Cancellation);
        await DumpFixture.AwaitSessionAsync(
            server,
            $"id = {connection.ServerThread} AND time >= 1 AND state = 'User sleep'"
        );
        return running;
    }

    private static async Task WriteAsync(SqlServer server, string schema, CancellationToken enough)
    {
        await using var connection = await server.OpenAsync(schema, cancellationToken: Cancellation);
        await using var update = new MySqlCommand("UPDATE busy SET id = id + 1", connection);
        while (!enough.IsCancellationRequested)
        {
            await update.ExecuteNonQueryAsync(Cancellation);
        }
    }

    private async Task<SqlServer> ServerAsync(bool isMySql) =>
        isMySql ? await mySql.GetAsync() : await mariaDb.GetAsync();

    private Task<Dump> DumpAsync(SqlServer server, string schema, SqlAccount? account = null) =>
        _fixture.DumpAsync(server, new MySqlCaptureOptions { Schemas = [schema] }, account);
}
